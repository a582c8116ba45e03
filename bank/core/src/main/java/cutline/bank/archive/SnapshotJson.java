package cutline.bank.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A snapshot in the JSON schema {@code cutline.snapshot/1} (docs/formats.md). */
public record SnapshotJson(
    String schema,
    @Nullable String id,
    String initiator,
    SnapshotStatus status,
    @Nullable String reason,
    Map<String, Long> balances,
    List<InFlight> channels,
    BigInteger balanceTotal,
    BigInteger inFlightTotal,
    @Nullable BigInteger total,
    long expected,
    @Nullable Boolean consistent,
    @JsonProperty(required = true) int markers,
    String startedAt,
    @JsonProperty(required = true) long durationMicros,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String bank,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String tag) {

  public static final String SCHEMA = "cutline.snapshot/1";
  private static final DateTimeFormatter INSTANT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  public record InFlight(String from, String to, List<Long> amounts) {}

  public static String line(BankSnapshot snapshot) {
    return line(snapshot, null);
  }

  public static String line(BankSnapshot snapshot, @Nullable String bank) {
    return RecordJson.line(of(snapshot, bank));
  }

  /** Throws a {@link RuntimeException} if the text is not a snapshot or has wrong totals. */
  public static SnapshotJson read(String line) {
    SnapshotJson read = RecordJson.read(line, SnapshotJson.class);
    if (!of(read.snapshot(), read.bank()).equals(read)) {
      throw new IllegalArgumentException("its totals do not match its amounts");
    }
    return read;
  }

  private static SnapshotJson of(BankSnapshot of, @Nullable String bank) {
    SnapshotResult<BranchState, Transfer> snapshot = of.snapshot();
    SortedMap<String, Long> balances = new TreeMap<>();
    snapshot.states().forEach((name, state) -> balances.put(name, state.balance()));
    SnapshotId id = snapshot.id();
    return new SnapshotJson(
        SCHEMA,
        id == null ? null : id.toString(),
        snapshot.initiator(),
        snapshot.status(),
        snapshot.reason(),
        balances,
        snapshot.channels().entrySet().stream()
            .map(channel ->
                new InFlight(
                    channel.getKey().from(),
                    channel.getKey().to(),
                    channel.getValue().stream().map(Transfer::amount).toList()))
            .toList(),
        of.balanceTotal(),
        of.inFlightTotal(),
        snapshot.isComplete() ? of.total() : null,
        of.expected(),
        snapshot.isComplete() ? !of.isInconsistent() : null,
        snapshot.markers(),
        INSTANT.format(of.startedAt()),
        of.took().toNanos() / 1_000,
        bank,
        bank == null ? null : HexFormat.of().toHexDigits(of.tag()));
  }

  public BankSnapshot snapshot() {
    SnapshotId parsed = SnapshotId.parse(String.valueOf(id));
    SortedMap<String, BranchState> states = new TreeMap<>();
    balances.forEach((name, balance) -> states.put(name, new BranchState(balance)));
    SortedMap<Channel, List<Transfer>> money = new TreeMap<>();
    for (InFlight each : channels) {
      if (!states.keySet().containsAll(List.of(each.from(), each.to()))) {
        throw new IllegalArgumentException("a channel ends at a process without a balance");
      }
      money.put(
          new Channel(each.from(), each.to()), each.amounts().stream().map(Transfer::new).toList());
    }
    return new BankSnapshot(
        new SnapshotResult<>(parsed, parsed.initiator(), status, reason, states, money, markers),
        expected,
        Instant.parse(startedAt),
        Duration.of(durationMicros, ChronoUnit.MICROS),
        tag == null ? 0 : HexFormat.fromHexDigits(tag));
  }
}
