package cutline.runtime.channel;

import cutline.runtime.NodeConfig;
import cutline.runtime.SystemName;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.wire.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Who the sender of a hello says it is, compared with whom this process expects.
 *
 * @param peer the peer with the sender's name, if there is one
 */
record Introduction(
    NodeContext<?, ?> context, LocalProcess local, Hello hello, @Nullable Peer peer) {

  /**
   * Returns why the sender is refused; {@code null} if it is the expected peer.
   *
   * @param dialed the peer that this process has dialed; {@code null} if the sender has dialed
   */
  @Nullable String whyRefused(@Nullable String dialed) {
    NodeConfig config = context.config();
    String from = Untrusted.line(hello.getFrom());
    if (isUnlisted()) {
      return "%1$s is not a peer of %2$s yet: to add it, restart %2$s with the new peers"
          .formatted(from, config.name());
    } else if (isMerger()) {
      return "each of them has already run without the other: start the new node on a new store";
    } else if (!isSameSystem()) {
      return "they belong to different systems (%s belongs to %s, %s belongs to %s)"
          .formatted(from, Untrusted.line(hello.getSystem()), config.name(), local.system());
    } else if (!isForThisProcess()) {
      return "it is looking for %s, but this is %s"
          .formatted(Untrusted.line(hello.getTo()), config.name());
    } else if (hello.getQuestion() && hello.getFrom().equals(config.name())) {
      return "a second process was started as %s, with another store".formatted(from);
    } else if (peer == null) {
      return "%s is not a peer of %s".formatted(from, config.name());
    } else if (dialed == null && !hello.getQuestion() && peer.link().dials()) {
      return "%s connects to %s, not the other way around".formatted(config.name(), from);
    } else if (dialed != null && !dialed.equals(hello.getFrom())) {
      return "it is %s, but %s was expected".formatted(from, dialed);
    }
    return hello.getIncarnation() < 1 ? "it names no incarnation" : null;
  }

  /** Returns whether the sender is a process that this one may have yet to add. */
  boolean isUnlisted() {
    return context.config().isLibrary()
        && context.topology().index(hello.getFrom()) < 0
        && isForThisProcess()
        && isSameSystem();
  }

  /**
   * Returns whether this process may join the sender's system. A founder is never invited, so it
   * can't get in on a store that is empty by mistake.
   */
  boolean isInvitation() {
    return local.isUninitialized()
        && hello.getInvites()
        && peer != null
        && isForThisProcess()
        && hasSameChosenName();
  }

  /**
   * Returns whether the sender shows that another system has replaced this one, or the reverse. An
   * empty store shows no such thing, and neither does a process that has just been added.
   */
  boolean isOfOtherSystem() {
    boolean isEmptyStore = (hello.getBlank() || local.isUninitialized()) && hasSameChosenName();
    return !hello.getSystem().equals(local.system())
        && isForThisProcess()
        && !isEmptyStore
        && !mayBeInvited()
        && !isMerger();
  }

  /** Returns whether one of the two processes is blank, and may still be invited by somebody. */
  private boolean mayBeInvited() {
    return hello.getBlank()
        ? local.isUninitialized() || peer == null || peer.isJoining()
        : local.isUninitialized() && hello.getInvites();
  }

  /** A real newcomer has the old processes as its founders, so it never invites one. */
  private boolean isMerger() {
    return peer != null && peer.isJoining() && hello.getInvites();
  }

  private boolean isSameSystem() {
    return mayBeInvited() ? hasSameChosenName() : hello.getSystem().equals(local.system());
  }

  private boolean hasSameChosenName() {
    return SystemName.differOnlyInOrigin(hello.getSystem(), local.system());
  }

  private boolean isForThisProcess() {
    return hello.getTo().equals(context.name());
  }
}
