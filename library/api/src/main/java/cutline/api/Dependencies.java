package cutline.api;

import java.util.ArrayList;
import java.util.List;

/**
 * Notices if the user's build has excluded a dependency, or replaced it with an older version, as
 * Spring Boot 3 does.
 */
final class Dependencies {

  private Dependencies() {}

  /** Throws an {@link IllegalStateException} that names every version to change. */
  static void require() {
    List<String> needed = new ArrayList<>();
    if (!has("io.netty.channel.MultiThreadIoEventLoopGroup")) {
      needed.add("Netty 4.2 (with Spring Boot, set netty.version to 4.2.21.Final)");
    }
    if (!has("com.fasterxml.jackson.annotation.JsonApplyView")) {
      needed.add("com.fasterxml.jackson.core:jackson-annotations 2.22 (add it as a dependency)");
    }
    if (!has("cutline.runtime.wire.Frame")) {
      needed.add("com.google.protobuf:protobuf-java 4.36.2 (add it as a dependency)");
    }
    if (!needed.isEmpty()) {
      throw new IllegalStateException(
          "Your build has chosen versions that are too old. Cutline needs "
              + String.join(", and ", needed));
    }
  }

  /** Throws an {@link IllegalStateException} if RocksDB isn't on the class path. */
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
      return false;
    }
  }
}
