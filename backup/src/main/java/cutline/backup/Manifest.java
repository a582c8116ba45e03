package cutline.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import cutline.services.ServicePart;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Describes a backup. This is the content of {@code manifest.json}.
 *
 * @param id the services' epoch, which counts restores, and the backup's number, as in {@code 1.17}
 * @param status {@code COMPLETE} or {@code ABORTED}
 * @param reason why the backup was aborted; {@code null} if it is complete
 * @param startedAt in ISO 8601 format
 * @param inFlight how many messages had been sent but not handled
 */
public record Manifest(
    String schema,
    String id,
    String status,
    @Nullable String reason,
    String startedAt,
    long durationMicros,
    Map<String, Service> services,
    long inFlight) {

  static final String FILE = "manifest.json";
  private static final String SCHEMA = "cutline.backup/1";

  public Manifest {
    if (!SCHEMA.equals(schema)
        || id == null
        || !id.matches("\\d{1,18}\\.\\d{1,18}")
        || startedAt == null
        || services == null
        || services.values().stream().anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException("not a backup manifest");
    }
    var _ = Instant.parse(startedAt);
  }

  /**
   * One service's part of the backup. For {@code sent}, {@code deleted}, {@code received}, {@code
   * unsent} and {@code waiting}, see {@link ServicePart}.
   *
   * @param pin if it is {@link Pin#DUMP}, {@code file} contains the database
   * @param lsn the position in the log ({@code recovery_target_lsn})
   * @param timeline the timeline of {@code lsn} ({@code recovery_target_timeline})
   * @param roles for each role that the dump mentions, the SQL statements that create the role
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Service(
      Pin pin,
      @Nullable String file,
      @Nullable String sha256,
      String lsn,
      int timeline,
      Map<String, Long> sent,
      Map<String, Long> deleted,
      Map<String, Long> received,
      long unsent,
      long waiting,
      @Nullable Map<String, List<String>> roles) {

    public Service {
      if (pin == Pin.DUMP ? file == null || sha256 == null : pin == null || lsn == null) {
        throw new IllegalArgumentException("each service needs a dump's file, or an lsn");
      }
      if (lsn != null && !lsn.matches("[0-9A-F/]*")) { // People paste it into commands.
        throw new IllegalArgumentException("an lsn is invalid");
      }
      for (Map<String, Long> channels : Arrays.asList(sent, deleted, received)) {
        if (channels == null
            || channels.values().stream().anyMatch(Objects::isNull)
            || !channels.keySet().stream().allMatch(channel -> channel.matches(".+/\\d+"))) {
          throw new IllegalArgumentException("channel numbers are missing");
        }
      }
    }

    /**
     * Returns the settings that recover the database: lines for {@code postgresql.conf}, and
     * options for {@code pgbackrest restore}. Returns {@code null} for a dump.
     */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public @Nullable SortedMap<String, String> recovery() {
      return pin == Pin.DUMP
          ? null
          : new TreeMap<>(
              Map.of(
                  "postgresql",
                  """
                  recovery_target_lsn = '%s'
                  recovery_target_timeline = '%s'
                  recovery_target_action = 'promote'\
                  """
                      .formatted(lsn, timeline),
                  "pgbackrest",
                  "--type=lsn --target=%s --target-timeline=%s --target-action=promote"
                      .formatted(lsn, timeline)));
    }
  }

  static Manifest complete(
      String id, String startedAt, long durationMicros, Map<String, Service> services) {
    return new Manifest(
        SCHEMA, id, "COMPLETE", null, startedAt, durationMicros, services, inFlight(services));
  }

  static Manifest aborted(String id, String startedAt, long durationMicros, String reason) {
    return new Manifest(SCHEMA, id, "ABORTED", reason, startedAt, durationMicros, Map.of(), 0);
  }

  static Service service(ServicePart part) {
    return service(part, Pin.LSN, null, null, null);
  }

  static Service service(
      ServicePart part, String file, String sha256, Map<String, List<String>> roles) {
    return service(part, Pin.DUMP, file, sha256, roles);
  }

  private static Service service(
      ServicePart part,
      Pin pin,
      @Nullable String file,
      @Nullable String sha256,
      @Nullable Map<String, List<String>> roles) {
    return new Service(
        pin,
        file,
        sha256,
        part.lsn(),
        part.timeline(),
        part.sent(),
        part.deleted(),
        part.received(),
        part.unsent(),
        part.waiting(),
        roles);
  }

  /** Returns how each service was saved. */
  Map<String, Pin> pins() {
    Map<String, Pin> pins = new TreeMap<>();
    services.forEach((name, service) -> pins.put(name, service.pin()));
    return pins;
  }

  long epoch() {
    return Long.parseLong(id.substring(0, id.indexOf('.')));
  }

  long number() {
    return Long.parseLong(id.substring(id.indexOf('.') + 1));
  }

  /** Returns the manifest as a single line of JSON. */
  public String json() {
    return JsonMapper.shared().writeValueAsString(this);
  }

  private static long countAtOtherEnd(
      Map<String, Service> services,
      String here,
      String channel,
      Function<Service, Map<String, Long>> numbers,
      long gone) {
    int slash = channel.lastIndexOf('/');
    Service there = services.get(channel.substring(0, slash));
    return there == null
        ? gone
        : numbers.apply(there).getOrDefault(here + channel.substring(slash), 0L);
  }

  private static long inFlight(Map<String, Service> services) {
    long sum = 0;
    for (Map.Entry<String, Service> sender : services.entrySet()) {
      sum += sender.getValue().unsent() + sender.getValue().waiting();
      for (Map.Entry<String, Long> sent : sender.getValue().sent().entrySet()) {
        long deleted = sender.getValue().deleted().getOrDefault(sent.getKey(), 0L);
        sum +=
            sent.getValue()
                - countAtOtherEnd(
                    services, sender.getKey(), sent.getKey(), Service::received, deleted);
      }
    }
    return sum;
  }

  /**
   * Returns why the services' states don't form a consistent cut. Each key is a channel, such as
   * {@code A from B}. In a consistent cut, every received message was also sent, and senders
   * deleted only messages that were received.
   */
  static Map<String, String> inconsistencies(Map<String, Service> services) {
    Map<String, String> found = new TreeMap<>();
    services.forEach((name, state) -> {
      for (Map.Entry<String, Long> received : state.received().entrySet()) {
        long sent =
            countAtOtherEnd(services, name, received.getKey(), Service::sent, received.getValue());
        if (received.getValue() > sent) {
          found.put(
              "%s from %s".formatted(name, received.getKey()),
              "%s received, %s sent".formatted(received.getValue(), sent));
        }
      }
      for (Map.Entry<String, Long> deleted : state.deleted().entrySet()) {
        long received =
            countAtOtherEnd(
                services, name, deleted.getKey(), Service::received, deleted.getValue());
        if (deleted.getValue() > received) {
          found.put(
              "%s to %s".formatted(name, deleted.getKey()),
              "%s deleted, %s received".formatted(deleted.getValue(), received));
        }
      }
    });
    return found;
  }
}
