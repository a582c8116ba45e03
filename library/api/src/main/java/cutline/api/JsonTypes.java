package cutline.api;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import cutline.runtime.encoding.Scalars;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * Decides which types {@link Codec#json} accepts: those whose declaration says exactly what their
 * JSON contains.
 */
final class JsonTypes {

  private static final Set<Class<?>> HARMLESS =
      Set.of(JsonTypeInfo.class, JsonTypeName.class, JsonSubTypes.class, JsonAlias.class);

  /** It caches classes, so a static one would keep a program's class loader alive. */
  private final TypeFactory types = TypeFactory.createDefaultInstance();

  private final Set<JavaType> seen = new HashSet<>();

  private final Set<String> aliases = new HashSet<>();
  private final List<Enum<?>> constants = new ArrayList<>();
  private boolean hasMap;
  private boolean namesSubtypes = true;

  private JsonTypes() {}

  /** Inspects a type, or throws an {@link IllegalArgumentException} that says what to change. */
  static JsonTypes of(Class<?> type) {
    JsonTypes found = new JsonTypes();
    found.check(found.types.constructType(type), type.getSimpleName());
    return found;
  }

  /** Returns the other names of fields, constants and subtypes, and the fields' own names. */
  Set<String> aliases() {
    return aliases;
  }

  /** Returns the constants of all enums that a value can contain. */
  List<Enum<?>> constants() {
    return constants;
  }

  /** Returns whether the JSON says which subtype each value has, or only implies it. */
  boolean namesSubtypes() {
    return namesSubtypes;
  }

  boolean hasMap() {
    return hasMap;
  }

  private void check(JavaType type, String path) {
    Class<?> raw = type.getRawClass();
    if ((isPlain(raw) && !raw.isEnum()) || !seen.add(type)) {
      return;
    }
    if (raw.isEnum()) {
      List<Enum<?>> own = List.of((Enum<?>[]) raw.getEnumConstants());
      constants.addAll(own);
      List.of(raw.getDeclaredFields()).forEach(this::noteAliases);
      own.stream()
          .filter(each -> aliases.contains(each.name()))
          .forEach(each -> aliases.add(each.toString()));
    } else if (raw.isRecord()) {
      checkAnnotations(raw, path);
      checkRecord(type, path);
    } else if (raw.isInterface() && raw.isSealed()) {
      if (!raw.isAnnotationPresent(JsonTypeInfo.class)) {
        throw refusal(path, raw, "needs @JsonTypeInfo(use = Id.NAME), to tell its subtypes apart");
      }
      namesSubtypes &= raw.getAnnotation(JsonTypeInfo.class).use() != JsonTypeInfo.Id.DEDUCTION;
      for (Class<?> subtype : raw.getPermittedSubclasses()) {
        check(types.constructSpecializedType(type, subtype), subtype.getSimpleName());
      }
    } else if (raw == Optional.class) {
      check(type.containedTypeOrUnknown(0), path);
    } else if (raw.isArray() || (type.isContainerType() && raw.getName().startsWith("java."))) {
      check(type.getContentType(), path);
      if (type.isMapLikeType()) {
        hasMap = true;
        checkKey(type.getKeyType(), path);
      }
    } else if (raw == Object.class) {
      throw refusal(path, raw, "could be anything: declare the full type in a record");
    } else if (isKotlin(raw)) {
      throw refusal(path, raw, "is not a record: annotate a Kotlin data class with @JvmRecord");
    } else {
      throw refusal(path, raw, "is not a record, sealed interface, collection or plain value");
    }
  }

  private static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getAnnotations())
        .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
  }

  private void checkKey(JavaType type, String path) {
    if (!isPlain(type.getRawClass())) {
      throw refusal(path, type.getRawClass(), "can't be a key: use a plain value");
    }
    check(type, path);
  }

  private void checkRecord(JavaType type, String path) {
    Class<?> raw = type.getRawClass();
    for (RecordComponent each : raw.getRecordComponents()) {
      JavaType declared = types.resolveMemberType(each.getGenericType(), type.getBindings());
      check(declared, path + "." + each.getName());
    }
  }

  /** Many of Jackson's annotations drop a stored field without an error. */
  private void checkAnnotations(Class<?> type, String path) {
    List<AnnotatedElement> elements = new ArrayList<>(List.of(type));
    elements.addAll(List.of(type.getDeclaredFields()));
    elements.addAll(List.of(type.getDeclaredMethods()));
    Stream.of(type.getDeclaredConstructors())
        .flatMap(each -> Stream.of(each.getParameters()))
        .forEach(this::noteAliases);
    for (AnnotatedElement element : elements) {
      noteAliases(element);
      for (Annotation annotation : element.getAnnotations()) {
        Class<?> kind = annotation.annotationType();
        if (kind.isAnnotationPresent(JacksonAnnotation.class) && !HARMLESS.contains(kind)) {
          throw refusal(
              path,
              type,
              "has @%s, which could lose data: remove it".formatted(kind.getSimpleName()));
        }
      }
    }
    List.of(type.getInterfaces()).forEach(each -> checkAnnotations(each, path));
  }

  private void noteAliases(AnnotatedElement element) {
    for (JsonAlias alias : element.getAnnotationsByType(JsonAlias.class)) {
      aliases.addAll(List.of(alias.value()));
      if (element instanceof Member member) {
        aliases.add(member.getName());
      } else if (element instanceof Parameter parameter) {
        aliases.add(parameter.getName());
      }
    }
    for (JsonSubTypes subtypes : element.getAnnotationsByType(JsonSubTypes.class)) {
      for (JsonSubTypes.Type subtype : subtypes.value()) {
        Stream.concat(Stream.of(subtype.name()), Stream.of(subtype.names()))
            .filter(name -> !name.isEmpty())
            .forEach(aliases::add);
        for (JsonTypeName own : subtype.value().getAnnotationsByType(JsonTypeName.class)) {
          aliases.add(own.value());
        }
      }
    }
  }

  private static boolean isPlain(Class<?> type) {
    return type.isPrimitive()
        || type.isEnum()
        || Scalars.contains(type)
        || type == URI.class
        || type.getPackageName().equals("java.time");
  }

  private static IllegalArgumentException refusal(String path, Class<?> type, String reason) {
    return new IllegalArgumentException(
        "Codec.json can't store %s: %s %s".formatted(path, type.getSimpleName(), reason));
  }
}
