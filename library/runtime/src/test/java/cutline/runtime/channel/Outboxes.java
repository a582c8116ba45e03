package cutline.runtime.channel;

/** Lets the tests of other packages read and fill a peer's log. */
public final class Outboxes {

  private Outboxes() {}

  public static Outbox of(Peer peer) {
    return peer.outbox();
  }
}
