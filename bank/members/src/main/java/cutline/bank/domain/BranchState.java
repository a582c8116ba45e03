package cutline.bank.domain;

public record BranchState(long balance) {

  public BranchState {
    if (balance < 0) {
      throw new IllegalArgumentException("a balance can't be $" + balance);
    }
  }
}
