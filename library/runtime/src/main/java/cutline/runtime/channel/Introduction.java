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

  /**
   * Returns whether the sender belongs to our system, but isn't among our peers. That is normal
   * while a node is being added, until this process has been restarted with the new list.
   */
  boolean isUnlisted() {
    return context.config().isLibrary()
        && context.topology().index(hello.getFrom()) < 0
        && isForThisProcess()
        && isSameSystem();
  }

  /**
   * Returns whether this process is uninitialized, and the sender invites it to join its system.
   * Only joining nodes are invited. So an initial member that has lost its store can't come back
   * empty by posing as one.
   */
  boolean isInvitation() {
    return local.isUninitialized()
        && hello.getInvites()
        && peer != null
        && isForThisProcess()
        && hasSameChosenName();
  }

  /**
   * Returns whether the sender belongs to another system that uses our process names. That happens
   * if a new system was started from a saved snapshot, and part of the old one is still running. An
   * uninitialized process or a joining node doesn't count, so one that is set up wrongly can't hold
   * up a running system.
   */
  boolean isOfOtherSystem() {
    boolean isEmptyStore = (hello.getBlank() || local.isUninitialized()) && hasSameChosenName();
    return !hello.getSystem().equals(local.system())
        && isForThisProcess()
        && !isEmptyStore
        && !mayBeInvited()
        && !isMerger();
  }

  /**
   * Returns whether one of the two processes is uninitialized, and may still be invited. Until
   * then, it knows only the name that the user chose for the system, and not the origin.
   */
  private boolean mayBeInvited() {
    return hello.getBlank()
        ? local.isUninitialized() || peer == null || peer.isJoining()
        : local.isUninitialized() && hello.getInvites();
  }

  /**
   * Returns whether each side lists the other as a joining node. Then both have already run as
   * separate systems, which must not merge. A real joining node lists the older processes as
   * initial members.
   */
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
