package cutline.api;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a type understands all of an encoded message. The parser doesn't: it sets unknown
 * content aside, cuts off numbers, and keeps only the last of several values.
 */
final class ProtobufBytes {

  private final CodedInputStream in;

  private ProtobufBytes(CodedInputStream in) {
    this.in = in;
  }

  /** The parser must have accepted the bytes, so that they are well formed and not too deep. */
  static void requireUnderstood(CodedInputStream in, Descriptor type) throws IOException {
    new ProtobufBytes(in).message(type);
  }

  /** Checks a message, and returns the value of its field 1, which is the key of a map's entry. */
  private @Nullable Object message(Descriptor type) throws IOException {
    Object first = null;
    Set<Object> taken = null;
    boolean[] isSet = new boolean[type.toProto().getFieldCount()];
    for (int tag = in.readTag(); !isEnd(tag); tag = in.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field == null) {
        throw new IOException("%s has no field %d".formatted(type.getName(), number));
      }
      Object value = field(field, WireFormat.getTagWireType(tag));
      first = number == 1 ? value : first;
      if (field.isMapField()) {
        taken = taken == null ? new HashSet<>() : taken;
        require(taken.add(List.of(number, String.valueOf(value))), field, "has a key twice");
      } else if (!field.isRepeated()) {
        OneofDescriptor oneof = field.getContainingOneof();
        int place = (oneof == null ? field : oneof.getField(0)).getIndex();
        require(!isSet[place], field, "would replace another value");
        isSet[place] = true;
      }
    }
    return first;
  }

  private static boolean isEnd(int tag) {
    return tag == 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP;
  }

  private @Nullable Object field(FieldDescriptor field, int wireType) throws IOException {
    if (wireType == field.getLiteType().getWireType()) {
      return value(field);
    }
    boolean isPacked = field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    require(isPacked, field, "was written with another type");
    int outerLimit = in.pushLimit(in.readRawVarint32());
    while (!in.isAtEnd()) {
      value(field);
    }
    in.popLimit(outerLimit);
    return null;
  }

  private @Nullable Object value(FieldDescriptor field) throws IOException {
    return switch (field.getType()) {
      case INT32, UINT32, SINT32, INT64, UINT64, SINT64, BOOL, ENUM -> number(field);
      case FIXED32, SFIXED32, FLOAT -> in.readFixed32();
      case FIXED64, SFIXED64, DOUBLE -> in.readFixed64();
      case STRING -> text(field);
      case BYTES -> in.skipField(WireFormat.WIRETYPE_LENGTH_DELIMITED);
      case GROUP -> message(field.getMessageType());
      case MESSAGE -> {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        Object first = message(field.getMessageType());
        in.popLimit(outerLimit);
        yield first;
      }
    };
  }

  private long number(FieldDescriptor field) throws IOException {
    long number = in.readInt64();
    boolean fits =
        switch (field.getType()) {
          case INT32 -> number == (int) number;
          case UINT32, SINT32 -> number >>> Integer.SIZE == 0;
          case BOOL -> number == 0 || number == 1;
          case ENUM ->
              number == (int) number && field.getEnumType().findValueByNumber((int) number) != null;
          default -> true;
        };
    if (!fits) {
      throw refusal(field, "can't hold the number " + number);
    }
    return number;
  }

  private String text(FieldDescriptor field) throws IOException {
    try {
      return in.readStringRequireUtf8();
    } catch (InvalidProtocolBufferException e) {
      throw refusal(field, "isn't valid Unicode");
    }
  }

  private static void require(boolean condition, FieldDescriptor field, String reason)
      throws IOException {
    if (!condition) {
      throw refusal(field, reason);
    }
  }

  static IOException refusal(FieldDescriptor field, String reason) {
    return new IOException("the field %s %s".formatted(field.getFullName(), reason));
  }
}
