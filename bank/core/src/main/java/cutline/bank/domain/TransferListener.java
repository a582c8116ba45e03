package cutline.bank.domain;

/** Receives each transfer after it has become durable, with the branch's new balance. */
public interface TransferListener {

  default void sent(String to, long amount, long balance) {}

  default void received(String from, long amount, long balance) {}
}
