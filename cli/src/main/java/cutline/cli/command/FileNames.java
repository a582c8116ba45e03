package cutline.cli.command;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Turns a member's name, which may contain almost any character, into a safe file name. */
public final class FileNames {

  private static final int MAX_LENGTH = 200;

  private FileNames() {}

  /** Returns a file name that is valid on every system and never leads to a different directory. */
  public static String of(String name) {
    String safe = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("*", "%2A");
    if (safe.length() > MAX_LENGTH) {
      return "_" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
    return safe.startsWith(".") ? "_" + safe : safe;
  }
}
