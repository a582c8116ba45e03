package cutline.grader.traffic;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of the assignment's protocol. Each course has its own variant of these messages, so
 * their fields are recognized by their types: apart from {@code InitBranch} and {@code
 * ReturnSnapshot}, a message contains only one number.
 *
 * @param value the amount of a transfer, the opening balance, or the id of a snapshot
 * @param balance the balance in a {@code ReturnSnapshot}, in dollars
 * @param channels the {@code channel_state} of a {@code ReturnSnapshot}
 * @param names the branches in an {@code InitBranch}
 */
public record BankMessage(
    Kind kind, long value, long balance, List<Long> channels, List<String> names) {

  /** The fields of {@code BranchMessage}. */
  public enum Kind {
    INIT_BRANCH(1),
    TRANSFER(2),
    INIT_SNAPSHOT(3),
    MARKER(4),
    RETRIEVE_SNAPSHOT(5),
    RETURN_SNAPSHOT(6);

    /** The byte with which a {@code BranchMessage} of this kind starts. */
    public final int tag;

    Kind(int field) {
      this.tag = field << 3 | 2;
    }
  }

  /** Creates a message that contains only one number. */
  public BankMessage(Kind kind, long value) {
    this(kind, value, 0, List.of(), List.of());
  }

  /** Returns {@code null} if {@code body} can't be a message of this kind. */
  public static @Nullable BankMessage parse(Kind kind, byte[] body) {
    try {
      UnknownFieldSet fields = UnknownFieldSet.parseFrom(body);
      return switch (kind) {
        case INIT_BRANCH -> initBranch(fields);
        case RETURN_SNAPSHOT -> returnSnapshot(fields);
        default -> oneNumber(kind, fields);
      };
    } catch (IOException e) {
      return null;
    }
  }

  private static @Nullable BankMessage oneNumber(Kind kind, UnknownFieldSet fields) {
    List<Long> numbers = new ArrayList<>();
    int names = 0;
    for (Field field : fields.asMap().values()) {
      if (field.getVarintList().isEmpty() && field.getLengthDelimitedList().isEmpty()) {
        return null;
      }
      numbers.addAll(field.getVarintList());
      names += field.getLengthDelimitedList().size();
    }
    return numbers.size() > 1 || names > 2 ? null : new BankMessage(kind, number(numbers));
  }

  private static @Nullable BankMessage initBranch(UnknownFieldSet fields) throws IOException {
    List<String> names = new ArrayList<>();
    for (ByteString bytes : fields.getField(2).getLengthDelimitedList()) {
      UnknownFieldSet branch = UnknownFieldSet.parseFrom(bytes);
      List<ByteString> name = branch.getField(1).getLengthDelimitedList();
      List<Long> port = branch.getField(3).getVarintList();
      if (name.isEmpty() || port.isEmpty()) {
        return null;
      }
      names.add(name.getLast().toStringUtf8());
    }
    long balance = number(fields.getField(1).getVarintList());
    return names.isEmpty() ? null : new BankMessage(Kind.INIT_BRANCH, balance, 0, List.of(), names);
  }

  private static @Nullable BankMessage returnSnapshot(UnknownFieldSet fields) throws IOException {
    List<ByteString> parts = fields.getField(1).getLengthDelimitedList();
    if (parts.size() != 1) {
      return null;
    }
    UnknownFieldSet part = UnknownFieldSet.parseFrom(parts.getFirst());
    List<Long> channels = new ArrayList<>();
    part.getField(3).getVarintList().forEach(amount -> channels.add((long) amount.intValue()));
    for (ByteString packed : part.getField(3).getLengthDelimitedList()) {
      for (CodedInputStream in = packed.newCodedInput(); !in.isAtEnd(); ) {
        channels.add((long) in.readInt32());
      }
    }
    long id = number(part.getField(1).getVarintList());
    long balance = number(part.getField(2).getVarintList());
    return new BankMessage(Kind.RETURN_SNAPSHOT, id, balance, channels, List.of());
  }

  /**
   * A negative balance may be written as an unsigned number, so only the last 32 bits count. Fields
   * with the value 0 are usually left out.
   */
  private static long number(List<Long> values) {
    return values.isEmpty() ? 0 : values.getLast().intValue();
  }
}
