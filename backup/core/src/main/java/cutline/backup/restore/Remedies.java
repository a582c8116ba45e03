package cutline.backup.restore;

import cutline.backup.model.BackupException;
import java.util.regex.Pattern;

/** The ways forward when a dump doesn't load. */
final class Remedies {

  static final String BY_HAND = "load this dump yourself: " + Findings.add("loadedByHand", true);

  static final String SEARCH_PATH =
      "a function seems to need a search path. If you trust everyone who could create objects in the saved database, "
          + Findings.add("searchPath", "public")
          + ", with the schemas that the function uses";

  /** A name without a schema wasn't found, and the error's context is a function. */
  private static final Pattern UNQUALIFIED =
      Pattern.compile(
          "(?s)((relation|type|dictionary|configuration) \"[^.\"]+\"|function [^.(]+\\(.*\\)|operator) does not exist.*CONTEXT:.* function ");

  private Remedies() {}

  static boolean needsSearchPath(String error) {
    return UNQUALIFIED.matcher(error).find();
  }

  static BackupException addTo(BackupException failure) {
    String error = String.valueOf(failure.getMessage());
    String remedy =
        needsSearchPath(error) ? SEARCH_PATH : "correct that and restore again, or " + BY_HAND;
    return new BackupException(failure.kind(), error + " What to do: " + remedy, failure);
  }
}
