package cutline.grader.traffic;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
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
 * @param fit whether these values are all that the message's bytes can mean
 */
public record BankMessage(
    Kind kind, long value, long balance, List<Long> channels, List<String> names, Fit fit) {

  /** The highest field number of a message that we report although we don't know its fields. */
  private static final int MAX_FIELD = 5;

  /** Text that can't be an amount or an id, because its only digits are in names of branches. */
  private static final Pattern NAME = Pattern.compile("(?:branch\\d|[\\p{Print}&&\\D])*+");

  /** How well a message's bytes fit bank.proto. */
  public enum Fit {
    CLEAR,
    /** Its {@code channel_state} may be packed amounts, but also text or a message, for example. */
    AMBIGUOUS,
    /** It has a field that is neither a name nor a field of bank.proto with the right type. */
    UNKNOWN
  }

  /** The fields of {@code BranchMessage}. */
  public enum Kind {
    INIT_BRANCH(1, "InitBranch"),
    TRANSFER(2, "Transfer"),
    INIT_SNAPSHOT(3, "InitSnapshot"),
    MARKER(4, "Marker"),
    RETRIEVE_SNAPSHOT(5, "RetrieveSnapshot"),
    RETURN_SNAPSHOT(6, "ReturnSnapshot");

    /** The message's name in bank.proto. */
    public final String title;

    /** The byte with which a {@code BranchMessage} of this kind starts. */
    public final int tag;

    Kind(int field, String title) {
      this.title = title;
      this.tag = field << 3 | 2;
    }
  }

  /** Creates a message that contains only one number. */
  public BankMessage(Kind kind, long value) {
    this(kind, value, 0, List.of(), List.of(), Fit.CLEAR);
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
    int texts = 0;
    boolean isKnown = true;
    boolean isPlain = true;
    for (Field field : fields.asMap().values()) {
      numbers.addAll(field.getVarintList());
      texts += field.getLengthDelimitedList().size();
      isKnown &= isNumber(field) || isName(field);
      isPlain &= !field.getVarintList().isEmpty() || !field.getLengthDelimitedList().isEmpty();
    }
    // Stray bytes, such as those of a greeting, can look like fields with high numbers.
    if (!hasLowNumbers(fields) && (!isPlain || numbers.size() > 1 || texts > 2)) {
      return null;
    }
    Fit fit = isKnown && numbers.size() <= 1 ? Fit.CLEAR : Fit.UNKNOWN;
    return new BankMessage(kind, number(numbers), 0, List.of(), List.of(), fit);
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
    Fit fit =
        isNumber(fields.getField(1)) && hasOnlyNamesAfter(2, fields) ? Fit.CLEAR : Fit.UNKNOWN;
    return names.isEmpty()
        ? null
        : new BankMessage(Kind.INIT_BRANCH, balance, 0, List.of(), names, fit);
  }

  private static @Nullable BankMessage returnSnapshot(UnknownFieldSet fields) throws IOException {
    List<ByteString> parts = fields.getField(1).getLengthDelimitedList();
    if (parts.size() != 1) {
      return null;
    }
    UnknownFieldSet part = UnknownFieldSet.parseFrom(parts.getFirst());
    Field state = part.getField(3);
    List<ByteString> packed = state.getLengthDelimitedList();
    boolean isKnown =
        hasOnlyNamesAfter(1, fields)
            && isNumber(part.getField(1))
            && isNumber(part.getField(2))
            && (isNumber(state) || (packed.size() == 1 && size(state) == 1))
            && hasOnlyNamesAfter(3, part);
    List<Long> channels = new ArrayList<>();
    state.getVarintList().forEach(amount -> channels.add((long) amount.intValue()));
    try {
      for (CodedInputStream in = ByteString.copyFrom(packed).newCodedInput(); !in.isAtEnd(); ) {
        channels.add((long) in.readInt32());
      }
    } catch (IOException e) {
      isKnown = false;
    }
    Fit fit = packed.stream().anyMatch(BankMessage::isAmbiguous) ? Fit.AMBIGUOUS : Fit.CLEAR;
    long id = number(part.getField(1).getVarintList());
    long balance = number(part.getField(2).getVarintList());
    return new BankMessage(
        Kind.RETURN_SNAPSHOT, id, balance, channels, List.of(), isKnown ? fit : Fit.UNKNOWN);
  }

  /** Whether packed amounts may also be numbers of a fixed width, text, or a message. */
  private static boolean isAmbiguous(ByteString bytes) {
    try {
      return bytes.size() % Integer.BYTES == 0
          || (bytes.isValidUtf8() && bytes.toStringUtf8().matches("[\\s\\P{Cntrl}]*"))
          || hasLowNumbers(UnknownFieldSet.parseFrom(bytes));
    } catch (IOException e) {
      return false; // It isn't a message either.
    }
  }

  private static boolean hasLowNumbers(UnknownFieldSet fields) {
    return fields.asMap().keySet().stream().allMatch(number -> number <= MAX_FIELD);
  }

  private static boolean hasOnlyNamesAfter(int last, UnknownFieldSet fields) {
    return fields.asMap().entrySet().stream()
        .allMatch(field -> field.getKey() <= last || isName(field.getValue()));
  }

  private static boolean isNumber(Field field) {
    return field.getVarintList().size() == size(field);
  }

  private static boolean isName(Field field) {
    return field.getLengthDelimitedList().stream()
            .filter(text -> NAME.matcher(text.toStringUtf8()).matches())
            .count()
        == size(field);
  }

  private static int size(Field field) {
    return field.getVarintList().size()
        + field.getLengthDelimitedList().size()
        + field.getFixed32List().size()
        + field.getFixed64List().size()
        + field.getGroupList().size();
  }

  /**
   * A negative balance may be written as an unsigned number, so only the last 32 bits count. Fields
   * with the value 0 are usually left out.
   */
  private static long number(List<Long> values) {
    return values.isEmpty() ? 0 : values.getLast().intValue();
  }
}
