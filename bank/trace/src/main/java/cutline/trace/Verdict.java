package cutline.trace;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking one snapshot against a log.
 *
 * @param reason why the snapshot could not be judged, or {@code null} if it was judged
 * @param crossing the money that was really in flight at the cut
 */
@JsonPropertyOrder({
  "schema",
  "snapshot",
  "status",
  "reason",
  "balanceTotal",
  "inFlightTotal",
  "total",
  "expected"
})
public record Verdict(
    @JsonIgnore Cut cut,
    Status status,
    @Nullable String reason,
    @Nullable BigInteger balanceTotal,
    BigInteger inFlightTotal,
    @Nullable Long expected,
    List<InFlightTransfer> crossing,
    List<Violation> violations) {

  static final String SCHEMA = "cutline.verdict/1";

  public enum Status {
    /** The system could have been in the recorded state. */
    CONSISTENT,
    /** The snapshot has all its parts, but the system could not have been in the recorded state. */
    INCONSISTENT,
    /** Some parts of the snapshot were still missing when the log ended. */
    INCOMPLETE,
    /** A process abandoned the snapshot. */
    ABORTED,
    /** No error was found, but gaps in the log could hide an error. */
    UNPROVEN
  }

  public Verdict {
    violations = List.copyOf(violations);
    crossing = List.copyOf(crossing);
  }

  @JsonProperty
  String schema() {
    return SCHEMA;
  }

  @JsonProperty
  public String snapshot() {
    return cut.snapshot();
  }

  /** Returns all the money in the snapshot, or {@code null} if a process's balance is unknown. */
  @JsonProperty
  public @Nullable BigInteger total() {
    return balanceTotal == null ? null : balanceTotal.add(inFlightTotal);
  }
}
