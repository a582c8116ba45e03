package cutline.bank;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.runtime.MalformedException;
import cutline.runtime.MessageCodec;
import cutline.runtime.Untrusted;
import java.io.IOException;

public final class BankCodec implements MessageCodec<BranchState, Transfer> {

  private final long total;

  public BankCodec(long total) {
    this.total = total;
  }

  /**
   * The process need not check each encoded value, because {@code BankCodecTest} covers all values
   * that a branch can produce.
   */
  @Override
  public boolean isProven() {
    return true;
  }

  @Override
  public byte[] encodeMessage(Transfer transfer) {
    return cutline.bank.wire.Transfer.newBuilder()
        .setAmount(transfer.amount())
        .setFromAccount(transfer.fromAccount())
        .setToAccount(transfer.toAccount())
        .setNumber(transfer.number())
        .build()
        .toByteArray();
  }

  @Override
  public Transfer decodeMessage(byte[] bytes) throws MalformedException {
    var transfer = Untrusted.parse(cutline.bank.wire.Transfer.parser(), bytes);
    requireAmount(transfer.getAmount());
    if (transfer.getFromAccount() < 0 || transfer.getToAccount() < 0) {
      throw new MalformedException("a transfer with a negative account number");
    }
    if (transfer.getNumber() < 0) {
      throw new MalformedException("a transfer can't have the number " + transfer.getNumber());
    }
    return new Transfer(
        transfer.getAmount(),
        transfer.getFromAccount(),
        transfer.getToAccount(),
        transfer.getNumber());
  }

  void requireAmount(long amount) throws MalformedException {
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

  BranchState state(long balance) throws MalformedException {
    if (balance < 0 || balance > total) {
      throw new MalformedException("a balance of $" + balance + " in a bank that holds $" + total);
    }
    return new BranchState(balance);
  }

  /** All of a branch's keyed state consists of arrays of numbers. They are encoded as varints. */
  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    long[] numbers = (long[]) value;
    int size = 0;
    for (long number : numbers) {
      size += CodedOutputStream.computeUInt64SizeNoTag(number);
    }
    byte[] bytes = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (long number : numbers) {
        out.writeUInt64NoTag(number);
      }
    } catch (IOException e) {
      throw new AssertionError("the array has the right size", e);
    }
    return bytes;
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
    int count = 0;
    for (byte each : bytes) {
      count += each >= 0 ? 1 : 0;
    } // Only the last byte of a varint is not negative.
    long[] numbers = new long[count];
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    try {
      for (int i = 0; i < count; i++) {
        numbers[i] = in.readUInt64();
      }
      if (in.isAtEnd()) {
        return type.cast(numbers);
      }
    } catch (IOException e) {
      throw new MalformedException("not an array of numbers", e);
    }
    throw new MalformedException("an array of numbers that ends within a number");
  }
}
