package cutline.bank.archive;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an archived snapshot's file. {@code tag} is the snapshot's tag, as 8 hexadecimal
 * digits. {@code id} is the snapshot's id, or a digest of it if the id is too long for a file name.
 */
public record ArchiveName(String tag, String id) {

  private static final int MAX_LENGTH = 200;
  private static final Pattern FILE =
      Pattern.compile(
          "([0-9a-f]{8})-((?:[A-Za-z0-9._-]|%[0-9A-F]{2})+\\.\\d+\\.\\d+|~[0-9a-f]{64})\\.json");

  public static ArchiveName of(ArchivedSnapshot snapshot) {
    return new ArchiveName(
        HexFormat.of().toHexDigits(snapshot.snapshot().tag()),
        shortened(String.valueOf(snapshot.id())));
  }

  static String shortened(String id) {
    return encoded(id).length() > MAX_LENGTH ? "~" + JsonChecksum.digest(id) : id;
  }

  private static String encoded(String id) {
    return URLEncoder.encode(id, StandardCharsets.UTF_8).replace("*", "%2A").replace("+", "%20");
  }

  static Optional<ArchiveName> parse(String file) {
    Matcher form = FILE.matcher(file);
    if (!form.matches()) {
      return Optional.empty();
    }
    String id = URLDecoder.decode(form.group(2), StandardCharsets.UTF_8);
    return Optional.of(new ArchiveName(form.group(1), id)).filter(name -> name.file().equals(file));
  }

  public String file() {
    return "%s-%s.json".formatted(tag, id.matches("~[0-9a-f]{64}") ? id : encoded(id));
  }

  /** Returns the id with its tag, as in {@code 5f3a9c01-A.1.7}. */
  public String qualified() {
    return tag + "-" + id;
  }
}
