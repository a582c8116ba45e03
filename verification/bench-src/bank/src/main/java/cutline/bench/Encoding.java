package cutline.bench;

import static java.util.function.Function.identity;

import cutline.api.Codec;
import cutline.bench.KeyedBank.Account;
import cutline.bench.KeyedBank.Deposit;
import cutline.bench.wire.Wire;
import java.util.function.Function;

/** A codec for a {@link KeyedBank}, and the classes in which that codec needs the bank's values. */
public record Encoding<S, M, V>(
    Codec<S, M> codec,
    Mapping<Ledger, S> ledger,
    Mapping<Deposit, M> deposit,
    Mapping<Account, V> account) {

  /** A branch's state, apart from its accounts. */
  public record Ledger(long dollarsSent) {}

  /** Converts between a record and the class that the codec encodes. */
  public record Mapping<R, T>(Class<T> type, Function<R, T> to, Function<T, R> from) {}

  /** Returns the encoding {@code json} or {@code protobuf}. */
  public static Encoding<?, ?, ?> named(String name) {
    return switch (name) {
      case "json" -> json();
      case "protobuf" -> protobuf();
      default -> throw new IllegalArgumentException("unknown codec: " + name);
    };
  }

  private static Encoding<Ledger, Deposit, Account> json() {
    return new Encoding<>(
        Codec.json(Ledger.class, Deposit.class),
        new Mapping<>(Ledger.class, identity(), identity()),
        new Mapping<>(Deposit.class, identity(), identity()),
        new Mapping<>(Account.class, identity(), identity()));
  }

  private static Encoding<Wire.Ledger, Wire.Deposit, Wire.Account> protobuf() {
    return new Encoding<>(
        Codec.protobuf(Wire.Ledger.class, Wire.Deposit.class),
        new Mapping<>(
            Wire.Ledger.class,
            it -> Wire.Ledger.newBuilder().setDollarsSent(it.dollarsSent()).build(),
            it -> new Ledger(it.getDollarsSent())),
        new Mapping<>(
            Wire.Deposit.class,
            it ->
                Wire.Deposit.newBuilder()
                    .setAccount(it.account())
                    .setDollars(it.dollars())
                    .setDue(it.due())
                    .build(),
            it -> new Deposit(it.getAccount(), it.getDollars(), it.getDue())),
        new Mapping<>(
            Wire.Account.class,
            it -> Wire.Account.newBuilder().setOwner(it.owner()).setBalance(it.balance()).build(),
            it -> new Account(it.getOwner(), it.getBalance())));
  }
}
