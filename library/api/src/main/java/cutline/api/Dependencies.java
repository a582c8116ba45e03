package cutline.api;

import java.io.IOException;

/**
 * Notices if the user's build has excluded a dependency, or replaced it with a version that doesn't
 * work, as Spring Boot 3 does. Each method then throws an {@link IllegalStateException}.
 */
final class Dependencies {

  /** Public, so that Jackson can read it on the module path. */
  public record Sample(int number) {}

  private static volatile boolean jacksonWorks;

  private Dependencies() {}

  static void requireNetty() {
    if (!has("io.netty.channel.MultiThreadIoEventLoopGroup")) {
      throw unsuitable("Netty 4.2 (with Spring Boot, set netty.version to 4.2.22.Final)");
    }
  }

  static void requireProtobuf() {
    // Old versions fail only for some kinds of fields, which this class has.
    if (!has("cutline.runtime.saved.SavedProcess")) {
      throw unsuitable("com.google.protobuf:protobuf-java 3.25.8, or 4.28.2 or later");
    }
  }

  /** Tries Jackson out, because each of its versions needs another version of the annotations. */
  static void requireJackson() {
    try {
      if (!jacksonWorks) {
        var codec = new JsonCodec<>(Sample.class, Sample.class);
        codec.decodeState(codec.encodeState(new Sample(1)));
        jacksonWorks = true;
      }
    } catch (LinkageError | IOException e) {
      IllegalStateException refusal =
          unsuitable(
              "Jackson 3.1 or later, and matching annotations (add the dependency"
                  + " com.fasterxml.jackson.core:jackson-annotations 2.23)");
      refusal.initCause(e);
      throw refusal;
    }
  }

  private static IllegalStateException unsuitable(String needed) {
    return new IllegalStateException(
        "Your build has chosen a version that doesn't work. Cutline needs %s. See docs/use/library-reference.md#dependencies"
            .formatted(needed));
  }

  static void requireRocksDb() {
    // Unlike RocksDB's main classes, this one doesn't load the native library.
    if (!has("org.rocksdb.RocksDBException")) {
      throw new IllegalStateException(
          "A store in a directory needs org.rocksdb:rocksdbjni: remove its exclusion from your"
              + " build, or keep the state in PostgreSQL with store(dataSource)");
    }
  }

  private static boolean has(String className) {
    try {
      Class.forName(className);
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      return false; // This is how a missing or unsuitable version shows. The caller reports it.
    }
  }
}
