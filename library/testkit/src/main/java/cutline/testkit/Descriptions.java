package cutline.testkit;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes an application's messages and values, for people and for the choice of faults. */
final class Descriptions {

  /** Enough for an envelope around a message. A linked list mustn't have a kind for each length. */
  private static final int MAX_DEPTH = 3;

  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents())
              .map(RecordComponent::getAccessor)
              .filter(Method::trySetAccessible)
              .toList();
        }
      };

  private Descriptions() {}

  /** Like {@code toString}, but a generated class gets its name, and stays on one line. */
  static String text(@Nullable Object value) {
    return value instanceof Message message
        ? "%s{%s}"
            .formatted(
                message.getDescriptorForType().getName(),
                message.toString().strip().replaceAll("\\s*\n\\s*", " "))
        : String.valueOf(value);
  }

  /** Returns a message's class, with its enum components and its {@code oneof} cases. */
  static String kind(Object message) {
    StringBuilder kind = new StringBuilder();
    addKind(message, MAX_DEPTH, kind);
    return kind.isEmpty() ? message.getClass().getName() : kind.toString();
  }

  private static void addKind(@Nullable Object value, int depth, StringBuilder kind) {
    switch (value) {
      case Enum<?> constant -> kind.append(' ').append(constant.name());
      case EnumValueDescriptor constant -> kind.append(' ').append(constant.getName());
      case Record record when depth > 0 -> {
        kind.append(record.getClass().getName());
        ACCESSORS
            .get(record.getClass())
            .forEach(each -> addKind(read(each, record), depth - 1, kind));
      }
      case Message message when depth > 0 -> {
        kind.append(message.getDescriptorForType().getFullName());
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
          if (!field.isRepeated() && (!field.hasPresence() || message.hasField(field))) {
            kind.append(field.getRealContainingOneof() == null ? "" : field.getFullName());
            addKind(message.getField(field), depth - 1, kind);
          }
        }
      }
      case null, default -> {}
    }
  }

  private static @Nullable Object read(Method accessor, Record record) {
    try {
      return accessor.invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(accessor + " has failed", e);
    }
  }
}
