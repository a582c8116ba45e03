package cutline.bank.domain;

/** Why a transfer was refused. A refused transfer changes nothing. */
public sealed interface TransferRefusal {

  record InvalidAmount(long amount) implements TransferRefusal {}

  record ToItself(String branch) implements TransferRefusal {}

  record UnknownBranch(String branch) implements TransferRefusal {}

  /** The receiver is offline, and this bank sends money only to members that are online. */
  record NotConnected(String branch) implements TransferRefusal {}

  record InsufficientFunds(long balance, long amount) implements TransferRefusal {}

  /**
   * The channel is full, a restore is in progress, or the peers haven't verified this process's
   * store.
   */
  record NotNow(String reason) implements TransferRefusal {}
}
