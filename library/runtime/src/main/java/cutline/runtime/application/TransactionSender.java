package cutline.runtime.application;

import com.google.protobuf.ByteString;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.Sender;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.journal.Journal;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.process.CallGuard;
import cutline.runtime.process.NodeContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the application can do in a transaction, apart from changing its state. All of that passes
 * through here, so it can be undone.
 */
public final class TransactionSender<S, M> implements Sender<M> {

  private final NodeContext<S, M> context;
  private final UserCode<S, M> userCode;
  private final Supplier<SnapshotMachine<?>> machine;
  private final CommittedEventReporter<S, M> events;
  private final PeerSet peers;
  private final KeyedMaps maps;
  private final Journal journal;
  private final CallGuard guard;
  private final ClientRequests<M> clients;
  private final Services<M> services;
  private final OwnChannel own = new OwnChannel();
  private final FlowControl flow;
  private final Map<String, Peer> receivers = new HashMap<>();

  /** A broken invariant that was thrown into the application's code, which may have caught it. */
  private @Nullable AssertionError broken;

  // The fields below are needed to undo the current call.

  /** How many post-commit actions were waiting before the current call. */
  private int actions;

  /** How many events had been numbered before the current call. */
  private long reported;

  /** The receiver of each message that the current call has sent, newest first. */
  private final Deque<Peer> sentTo = new ArrayDeque<>();

  TransactionSender(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      Supplier<SnapshotMachine<?>> machine,
      CommittedEventReporter<S, M> events,
      PeerSet peers,
      KeyedMaps maps,
      Journal journal,
      ClientRequests<M> clients,
      Services<M> services) {
    this.context = context;
    this.userCode = userCode;
    this.machine = machine;
    this.events = events;
    this.peers = peers;
    this.maps = maps;
    this.journal = journal;
    this.guard = maps.guard();
    this.clients = clients;
    this.services = services;
    this.flow = new FlowControl(context, peers, own, services);
    for (int receiver : context.topology().outgoing(context.self())) {
      receivers.put(context.topology().name(receiver), peers.get(receiver));
    }
  }

  CallGuard guard() {
    return guard;
  }

  FlowControl flow() {
    return flow;
  }

  OwnChannel own() {
    return own;
  }

  /** Sets the point that {@link #undo} returns to. */
  void mark() {
    if (!sentTo.isEmpty()) {
      sentTo.clear();
    }
    actions = context.afterCommit().mark();
    reported = events.count();
    journal.mark();
  }

  /** Accepts the current call's changes. If a value can't be encoded, accepts none of them. */
  void keep() {
    maps.apply();
    own.keep();
  }

  void undo() {
    while (!sentTo.isEmpty()) {
      Peer peer = sentTo.pop();
      peer.withdrawMessage();
      machine.get().messageWithdrawn(peer.index());
    }
    own.undo();
    events.undo(reported);
    context.afterCommit().undoTo(actions);
    maps.discard();
    journal.undo();
  }

  /** Remembers a broken invariant that is about to be thrown at the application, and returns it. */
  public AssertionError remember(AssertionError error) {
    broken = error;
    return error;
  }

  /** Prevents the commit after a broken invariant, even if the application has caught the error. */
  void endStep() {
    if (broken != null) {
      throw broken;
    }
  }

  public Map<String, @Nullable Object> keyedChanges() {
    return maps.changes();
  }

  @Override
  public String name() {
    return context.name();
  }

  @Override
  public void send(String to, M message) {
    guard.requireCall();
    try {
      if (isSelf(to)) {
        flow.admitLocal(to);
        own.send(ByteString.copyFrom(encode(message)));
      } else {
        send(receiver(to), message);
      }
    } catch (AssertionError e) {
      throw remember(e);
    }
  }

  private boolean isSelf(String to) {
    return context.config().isLibrary() && context.name().equals(to);
  }

  private void send(Peer peer, M message) {
    flow.admit(peer);
    byte[] encoded = encode(message);
    List<SnapshotId> carried = machine.get().messageSent(peer.index());
    long due = context.step().now() + context.config().messageDelay().getAsLong();
    long number = peer.appendMessage(context.topology(), carried, encoded, due);
    sentTo.push(peer);
    if (events.hasListeners()) {
      events.report(new ProcessEvent.Sent<>(peer.name(), events.id(number), message));
    }
  }

  private byte[] encode(M message) {
    return WireMessages.requireFit(userCode.codec().encodeMessage(message));
  }

  private Peer receiver(String to) {
    context.step().requireItsThread();
    Peer peer = receivers.get(to);
    if (peer == null) {
      throw new IllegalArgumentException("there is no channel " + new Channel(context.name(), to));
    }
    return peer;
  }

  @Override
  public void reply(String key, M reply) {
    guard.requireCall();
    clients.reply(key, reply);
  }

  @Override
  public void request(String service, String key, M request) {
    guard.requireCall();
    String shortKey = RequestCodec.serviceKey(key);
    ServiceCalls<M> calls = services.get(service);
    flow.admitLocal(service);
    if (!flow.isFollowUp() && journal.isRecording()) {
      journal.requireRoom(context.name());
    }
    calls.request(shortKey, request);
  }

  @Override
  public void settle(long number, String id, M answer) {
    guard.requireCall();
    Objects.requireNonNull(
        answer, "a settlement needs an answer: ask the provider for the outcome");
    journal.makings().settle(number, id, RequestCodec.encodeIncoming(userCode.codec(), answer));
  }

  @Override
  public boolean isConnected(String to) {
    context.step().requireItsThread();
    int index = context.topology().index(to);
    return index >= 0 && index != context.self() && peers.get(index).isConnected();
  }

  @Override
  public void afterCommit(Runnable action) {
    guard.requireCall();
    context.afterCommit(() -> {
      try {
        userCode.run(null, action::run);
      } catch (Exception e) {
        context.listener().failed("a post-commit action failed", e);
      }
    });
  }

  @Override
  public int inTransit(String to) {
    return receiver(to).inTransit();
  }

  @Override
  public int unacknowledged(String to) {
    context.step().requireItsThread();
    ServiceCalls<M> service = services.find(to);
    if (service != null) {
      return service.backlog();
    }
    return isSelf(to) ? own.backlog() : Math.clamp(receiver(to).backlog(), 0, Integer.MAX_VALUE);
  }

  @Override
  public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
    context.step().requireItsThread();
    return maps.map(name, type);
  }
}
