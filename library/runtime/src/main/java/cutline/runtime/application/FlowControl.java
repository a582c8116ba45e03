package cutline.runtime.application;

import cutline.core.Channel;
import cutline.runtime.ChannelLimits;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Pressure;
import cutline.runtime.process.NodeContext;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the application may send to a peer, to a service or to itself. The last two are
 * <i>local</i> receivers.
 *
 * <p>What the application sends while it handles a message is never refused, because that message
 * has already been accepted. Instead, the pressure passes back to the message's sender, which then
 * refuses new work.
 */
final class FlowControl {

  private final NodeContext<?, ?> context;
  private final PeerSet peers;
  private final OwnChannel own;
  private final Services<?> services;

  /** For a local receiver, the pressure that its messages or answers have last led to. */
  private final Map<String, Pressure> downstream = new HashMap<>();

  /** The sender of the message that the application is handling, if any. */
  private @Nullable String deliveringFrom;

  FlowControl(NodeContext<?, ?> context, PeerSet peers, OwnChannel own, Services<?> services) {
    this.context = context;
    this.peers = peers;
    this.own = own;
    this.services = services;
  }

  void setDeliveringFrom(@Nullable String sender) {
    deliveringFrom = sender;
  }

  /** Returns whether the application is handling a message, so that nothing may be refused. */
  boolean isFollowUp() {
    return deliveringFrom != null;
  }

  void admit(Peer peer) {
    boolean isUnderPressure = peer.pressure().distance(context.step().now()) > 0;
    if (!passesBack(isUnderPressure ? peer.pressure() : null)) {
      throw peer.isBacklogFull() ? full(peer) : leadsToFull(peer.name());
    }
  }

  void admitLocal(String to) {
    if (!passesBack(pressure(to))) {
      throw isFull(to) ? full(to) : leadsToFull(to);
    }
  }

  /** Returns {@code false} if there is pressure, and no sender to pass it back to. */
  private boolean passesBack(@Nullable Pressure pressure) {
    if (deliveringFrom == null) {
      EngineRefusedException refusal = context.admission().onSend();
      if (refusal != null) {
        throw refusal;
      }
      return pressure == null;
    } else if (pressure != null) {
      int index = context.topology().index(deliveringFrom);
      if (index < 0 || index == context.self()) {
        downstream.put(deliveringFrom, pressure);
      } else {
        peers.get(index).causedWorkFor(pressure);
      }
    }
    return true;
  }

  /**
   * Returns what holds up a local receiver; {@code null} if nothing does. The result is always the
   * root cause, so local receivers that feed each other can't keep a pressure alive.
   */
  private @Nullable Pressure pressure(String to) {
    if (isFull(to)) {
      return now -> isFull(to) ? 1 : 0;
    }
    return downstream.computeIfPresent(
        to, (_, cause) -> cause.distance(context.step().now()) > 0 ? cause : null);
  }

  private boolean isFull(String to) {
    ServiceCalls<?> service = services.find(to);
    ChannelLimits limits = context.config().channels();
    return service == null
        ? limits.isFull(own.backlog(), own.backlogBytes())
        : limits.isFull(service.backlog(), service.backlogBytes());
  }

  private EngineRefusedException full(String to) {
    ServiceCalls<?> service = services.find(to);
    return new EngineRefusedException(
        Kind.CHANNEL_FULL,
        service == null
            ? "channel %s is full: %d messages await their delivery"
                .formatted(new Channel(to, to), own.backlog())
            : "the service %s is full: it has not answered %d requests"
                .formatted(to, service.backlog()));
  }

  private EngineRefusedException full(Peer peer) {
    String stopReason = peer.stopReason();
    return new EngineRefusedException(
        Kind.CHANNEL_FULL,
        "channel %s is full: %s has not acknowledged %d messages%s"
            .formatted(
                new Channel(context.name(), peer.name()),
                peer.name(),
                peer.backlog(),
                stopReason.isEmpty() ? "" : "; " + stopReason));
  }

  private static EngineRefusedException leadsToFull(String to) {
    return new EngineRefusedException(
        Kind.CHANNEL_FULL,
        "messages to %s lead to more messages on a channel that is full".formatted(to));
  }
}
