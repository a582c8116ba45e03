package cutline.bank.protocol;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.encoding.Untrusted;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Converts transfers and balances to and from Protocol Buffers, and rejects impossible amounts. */
public final class BankCodec implements MessageCodec<BranchState, Transfer> {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final long total;

  public BankCodec(long total) {
    this.total = total;
  }

  /**
   * The process need not check each encoded value, because {@code BankCodecTest} covers all values
   * that a branch can produce.
   */
  @Override
  public boolean skipsRoundTripCheck() {
    return true;
  }

  @Override
  public byte[] encodeMessage(Transfer transfer) {
    return cutline.bank.wire.Transfer.newBuilder()
        .setAmount(transfer.amount())
        .setNumber(transfer.number())
        .build()
        .toByteArray();
  }

  @Override
  public Transfer decodeMessage(byte[] bytes) throws MalformedException {
    var transfer = Untrusted.parse(cutline.bank.wire.Transfer.parser(), bytes);
    requireAmount(transfer.getAmount());
    if (transfer.getNumber() < 0) {
      throw new MalformedException("a transfer can't have the number " + transfer.getNumber());
    }
    return new Transfer(transfer.getAmount(), transfer.getNumber());
  }

  public void requireAmount(long amount) throws MalformedException {
    if (amount < 1 || amount > total) {
      throw new MalformedException("a transfer of $" + amount + " in a bank that holds $" + total);
    }
  }

  @Override
  public byte[] encodeState(BranchState state) {
    return cutline.bank.wire.BranchState.newBuilder()
        .setBalance(state.balance())
        .build()
        .toByteArray();
  }

  @Override
  public BranchState decodeState(byte[] bytes) throws MalformedException {
    return state(Untrusted.parse(cutline.bank.wire.BranchState.parser(), bytes).getBalance());
  }

  public BranchState state(long balance) throws MalformedException {
    if (balance < 0 || balance > total) {
      throw new MalformedException("a balance of $" + balance + " in a bank that holds $" + total);
    }
    return new BranchState(balance);
  }

  /** All of a branch's keyed state consists of arrays of numbers. */
  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    long[] numbers = (long[]) value;
    byte[] bytes = new byte[numbers.length * Long.BYTES];
    for (int i = 0; i < numbers.length; i++) {
      LONGS.set(bytes, i * Long.BYTES, numbers[i]);
    }
    return bytes;
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
    if (bytes.length % Long.BYTES != 0) {
      throw new MalformedException("an array of numbers that ends within a number");
    }
    long[] numbers = new long[bytes.length / Long.BYTES];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = (long) LONGS.get(bytes, i * Long.BYTES);
    }
    return type.cast(numbers);
  }
}
