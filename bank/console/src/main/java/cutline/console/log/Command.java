package cutline.console.log;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import cutline.core.SnapshotId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A user's command to the bank. {@code process} is {@code null} if the command applies to any
 * process or to the whole bank.
 */
public record Command(
    Kind kind, @Nullable String process, @JsonIgnore @Nullable SnapshotId snapshot) {

  public enum Kind {
    SNAPSHOT,
    /** End all unfinished snapshots, even if members are missing. */
    CANCEL,
    /** Ask one process after another for its balance, and add up the answers. */
    NAIVE,
    KILL,
    RESTART,
    RESTORE,
    PAUSE,
    RESUME;

    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    public boolean needsProcess() {
      return this == KILL || this == RESTART;
    }
  }
}
