package cutline.console.log;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What the page shows about a log as a whole: its title, and whether it is live, replayed or
 * simulated.
 */
public record LogInfo(
    String id,
    Mode mode,
    String title,
    @Nullable String bug,
    @JsonFormat(pattern = SnapshotTrack.INSTANT, timezone = "UTC") @Nullable Instant startedAt) {

  public static final String MAIN = "main";

  public enum Mode {
    @JsonProperty("live")
    LIVE,
    @JsonProperty("replay")
    REPLAY,
    @JsonProperty("simulation")
    SIMULATION
  }
}
