package cutline.bank.domain;

/** The state that a snapshot records for a branch: its balance, in dollars. */
public record BranchState(long balance) {

  public BranchState {
    if (balance < 0) {
      throw new IllegalArgumentException("a balance can't be $" + balance);
    }
  }
}
