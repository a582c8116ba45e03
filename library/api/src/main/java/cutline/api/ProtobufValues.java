package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a message would be read back as it is, without encoding it. Messages are immutable,
 * so the parts that it shares with one that has passed the check are skipped.
 */
@SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as checking it.
final class ProtobufValues {

  /** What a proto2 string shows in place of bytes that aren't UTF-8. */
  private static final char REPLACEMENT = 0xFFFD;

  private static final Set<JavaType> CAN_BE_INVALID =
      EnumSet.of(JavaType.STRING, JavaType.ENUM, JavaType.MESSAGE);

  private final Map<Descriptor, FieldDescriptor[]> fieldsToCheck = new ConcurrentHashMap<>();

  /** {@code checked} is a message of the same type that has passed this check, if there is one. */
  void requireReadable(Message message, @Nullable Message checked, int maxNesting)
      throws IOException {
    if (maxNesting < 0) {
      throw new IOException("its nesting is too deep");
    }
    Class<?> type = message.getClass();
    if (!type.getModule().isExported(type.getPackageName(), Message.class.getModule())) {
      requireRoundTrip(message, maxNesting);
      return;
    }
    if (message.getUnknownFields().getSerializedSize() > 0) {
      requireUnderstood(message);
    }
    for (FieldDescriptor field : fieldsToCheck(message.getDescriptorForType())) {
      List<?> values = values(message, field);
      List<?> earlier = checked == null ? List.of() : values(checked, field);
      for (int i = 0; values != earlier && i < values.size(); i++) {
        Object before = i < earlier.size() ? earlier.get(i) : null;
        if (!isShared(values.get(i), before)) {
          requireValue(message, field, values.get(i), before, maxNesting);
        }
      }
    }
  }

  /**
   * Protocol Buffers reads fields by reflection, which fails if a module exports its classes only
   * to Cutline. Such a message is encoded and parsed instead, which is slower.
   */
  private static void requireRoundTrip(Message message, int maxNesting) throws IOException {
    CodedInputStream in = message.toByteString().newCodedInput();
    in.setRecursionLimit(maxNesting);
    Message copy = message.getParserForType().parsePartialFrom(in);
    requireUnderstood(message);
    if (!copy.equals(message)) {
      throw new IOException("it has a string that isn't valid Unicode");
    }
  }

  private FieldDescriptor[] fieldsToCheck(Descriptor type) {
    return fieldsToCheck.computeIfAbsent(
        type,
        each ->
            each.getFields().stream()
                .filter(field -> CAN_BE_INVALID.contains(field.getJavaType()))
                .toArray(FieldDescriptor[]::new));
  }

  /** Each version of a map gets new entries, but they share their keys and values. */
  private static boolean isShared(Object value, @Nullable Object before) {
    return value == before
        || (value instanceof MapEntry<?, ?> entry
            && before instanceof MapEntry<?, ?> earlier
            && entry.getKey() == earlier.getKey()
            && entry.getValue() == earlier.getValue());
  }

  private static List<?> values(Message message, FieldDescriptor field) {
    if (field.isRepeated()) {
      return (List<?>) message.getField(field);
    }
    return !field.hasPresence() || message.hasField(field)
        ? List.of(message.getField(field))
        : List.of();
  }

  private void requireValue(
      Message owner, FieldDescriptor field, Object value, @Nullable Object before, int maxNesting)
      throws IOException {
    switch (value) {
      case Message inner -> requireReadable(inner, (Message) before, maxNesting - 1);
      case EnumValueDescriptor constant when constant.getIndex() < 0 -> requireUnderstood(owner);
      case String text when isSuspect(text) -> {
        if (!UTF_8.newEncoder().canEncode(text)) {
          throw ProtobufBytes.refusal(field, "isn't valid Unicode");
        }
        requireUnderstood(owner);
      }
      default -> {}
    }
  }

  /** Returns whether the text has half of a surrogate pair, or may stand for invalid bytes. */
  private static boolean isSuspect(String text) {
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (c == REPLACEMENT || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
        return true;
      }
      i += Character.charCount(c);
    }
    return false;
  }

  private static void requireUnderstood(Message message) throws IOException {
    ProtobufBytes.requireUnderstood(
        message.toByteString().newCodedInput(), message.getDescriptorForType());
  }
}
