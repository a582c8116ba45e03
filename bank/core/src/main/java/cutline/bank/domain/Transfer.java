package cutline.bank.domain;

/**
 * The message that carries money from one member to another. {@code amount} is in dollars. The
 * transfers in a channel are numbered from 1. If the branches keep no {@link Ledger}, {@code
 * number} is 0.
 */
public record Transfer(long amount, long number) {

  public Transfer {
    if (amount < 1) {
      throw new IllegalArgumentException("a transfer can't be $" + amount);
    }
    if (number < 0) {
      throw new IllegalArgumentException("a transfer can't have the number " + number);
    }
  }

  public Transfer(long amount) {
    this(amount, 0);
  }
}
