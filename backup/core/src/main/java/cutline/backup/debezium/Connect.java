package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.ConnectOptions;
import cutline.backup.text.Words;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client for Kafka Connect's REST API. */
final class Connect {

  /** Kafka Connect itself gives up on a request after 90 seconds. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(100);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int MAX_ANSWER_SIZE = 32 << 20;
  private static final int MAX_REASON_LENGTH = 600;

  /** {@code failure} is the reason if the connector or its task has failed. */
  record Status(boolean isRunning, Optional<String> failure) {}

  private record Answer(int status, JsonNode body) {
    boolean isSuccess() {
      return status / 100 == 2;
    }

    boolean isRebalancing() {
      return status == HttpURLConnection.HTTP_CONFLICT
          || status == HttpURLConnection.HTTP_UNAVAILABLE
          || message().contains("rebalance");
    }

    String message() {
      return body.path("message").asString("");
    }
  }

  private final ConnectOptions options;

  /** Follows no redirects, because a request may contain passwords. */
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Kafka.TIMEOUT)
          .build();

  Connect(ConnectOptions options) {
    this.options = options;
  }

  /** Among other things, this keeps a rehearsal from publishing events to production. */
  void requireCluster(Kafka kafka) throws BackupException, InterruptedException {
    String cluster = get("/").path("kafka_cluster_id").asString("");
    if (cluster.isEmpty()) {
      throw BackupException.refused(
          "%s is not Kafka Connect: correct the \"url\" in \"connect\""
              .formatted(options.address()));
    }
    if (!cluster.equals(kafka.clusterId())) {
      throw BackupException.refused(
          options
              + " uses another cluster than the one in \"kafka\": correct either address, or restart its workers if Kafka is new");
    }
  }

  List<Connector> connectors() throws BackupException, InterruptedException {
    List<Connector> connectors = new ArrayList<>();
    for (var each : get("/connectors?expand=info").properties()) {
      Map<String, String> settings = new TreeMap<>();
      for (var setting : each.getValue().path("info").path("config").properties()) {
        if (!setting.getValue().isNull()) {
          settings.put(setting.getKey(), setting.getValue().asString(""));
        }
      }
      connectors.add(new Connector(each.getKey(), settings));
    }
    connectors.sort(Comparator.comparing(Connector::name));
    return connectors;
  }

  /** Returns the version that runs a connector: the one that it asks for, or else the newest. */
  String version(Connector connector) throws BackupException, InterruptedException {
    List<String> installed =
        get("/connector-plugins")
            .valueStream()
            .filter(plugin -> plugin.path("class").asString("").equals(Connector.CLASS))
            .map(plugin -> plugin.path("version").asString(""))
            .toList();
    if (installed.isEmpty()) {
      throw BackupException.refused(
          options + " lacks Debezium's connector for PostgreSQL: install it");
    }
    String wanted = connector.settings().getOrDefault("connector.plugin.version", "");
    return installed.contains(wanted) ? wanted : installed.getLast();
  }

  /** Returns the topics that a connector has written to; empty if the workers don't track them. */
  Optional<Set<String>> topics(Connector connector) throws BackupException, InterruptedException {
    return find(path(connector) + "/topics")
        .map(body ->
            body.path(connector.name())
                .path("topics")
                .valueStream()
                .map(topic -> topic.asString(""))
                .collect(Collectors.toCollection(TreeSet::new)));
  }

  /** Returns the WAL position that a connector remembers, if any. */
  OptionalLong position(Connector connector) throws BackupException, InterruptedException {
    return offsets(connector).mapToLong(offset -> offset.path("lsn").asLong(0)).max();
  }

  /** Returns whether a connector has published a part of its initial snapshot, but not its end. */
  boolean isInSnapshot(Connector connector) throws BackupException, InterruptedException {
    return offsets(connector)
        .filter(offset -> offset.path("snapshot").asString("").matches("true|INITIAL"))
        .filter(offset -> !offset.path("last_snapshot_record").asBoolean(false))
        .anyMatch(offset -> !offset.path("snapshot_completed").asBoolean(false));
  }

  /** Kafka Connect shows offsets since version 3.5. */
  private Stream<JsonNode> offsets(Connector connector)
      throws BackupException, InterruptedException {
    return find(path(connector) + "/offsets").stream()
        .flatMap(body -> body.path("offsets").valueStream())
        .map(each -> each.path("offset"));
  }

  Status status(Connector connector) throws BackupException, InterruptedException {
    Optional<JsonNode> body = find(path(connector) + "/status"); // A new connector has none yet.
    if (body.isEmpty()) {
      return new Status(false, Optional.empty());
    }
    JsonNode task = body.get().path("tasks").path(0);
    Optional<String> failure =
        Stream.of(body.get().path("connector"), task)
            .filter(part -> part.path("state").asString("").equals("FAILED"))
            .map(part -> Secrets.redact(part.path("trace").asString(""), connector.settings()))
            .map(Connect::rootCause)
            .findFirst();
    return new Status(task.path("state").asString("").equals("RUNNING"), failure);
  }

  private static String rootCause(String trace) {
    String cause = trace.replaceFirst("(?s).*\nCaused by: ", "").lines().findFirst().orElse("");
    return Words.shortened(cause, MAX_REASON_LENGTH);
  }

  /** Returns the reason if Kafka Connect rejects the connector. */
  Optional<String> create(Connector connector) throws BackupException, InterruptedException {
    Answer answer =
        call(
            "PUT",
            path(connector) + "/config",
            JsonMapper.shared().writeValueAsString(connector.settings()));
    if (answer.isSuccess()) {
      return Optional.empty();
    }
    String reason =
        Secrets.redact(answer.message(), connector.settings())
            .replaceAll("Connector configuration is invalid.*\n|\nYou can also find.*", "");
    return Optional.of(
        reason.isEmpty()
            ? "status " + answer.status()
            : Words.shortened(reason, MAX_REASON_LENGTH));
  }

  /**
   * Tells the user how to delete a connector. Its offsets would outlive it, and make the next
   * connector with its name skip events. Stopping takes a moment, so the second request may have to
   * be repeated. Offsets can be deleted since version 3.6.
   */
  String howToDelete(Connector connector) throws BackupException, InterruptedException {
    String version = get("/").path("version").asString("");
    // Vendors have their own numbers, as in 7.4.0-ccs.
    if (!version.matches("\\d+\\.\\d+\\.\\d+")) {
      return "as \"If servers have survived\" in docs/backup/debezium.md describes";
    }
    String url = options.address() + path(connector);
    if (version.matches("([0-2]|3\\.[0-5])\\..*")) {
      return (options.operator()
              ? "through your operator"
              : "with \"curl -fsS -X DELETE %s\"".formatted(url))
          + " (never use that name again: Kafka Connect %s keeps its offsets)".formatted(version);
    }
    return options.operator()
        ? "through your operator, after stopping it and resetting its offsets"
        : "and its offsets with \"curl -fsS -X PUT %1$s/stop && curl -fsS --retry 5 --retry-all-errors -X DELETE %1$s/offsets && curl -fsS -X DELETE %1$s\""
            .formatted(url);
  }

  private static String path(Connector connector) {
    return "/connectors/" + URLEncoder.encode(connector.name(), UTF_8).replace("+", "%20");
  }

  private JsonNode get(String path) throws BackupException, InterruptedException {
    return body(path, call("GET", path, ""));
  }

  /** Returns nothing if the resource is missing or turned off. */
  private Optional<JsonNode> find(String path) throws BackupException, InterruptedException {
    Answer answer = call("GET", path, "");
    return switch (answer.status()) {
      case HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_FORBIDDEN -> Optional.empty();
      default -> Optional.of(body(path, answer));
    };
  }

  private JsonNode body(String path, Answer answer) throws BackupException {
    if (answer.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw BackupException.refused(
          options + " needs a valid login: write its \"url\" as https://USER:PASSWORD@HOST:PORT");
    }
    if (!answer.isSuccess() || !answer.body().isContainer()) {
      throw new BackupException(
          Kind.SERVER,
          "%s has no usable answer to %s (status %d): check the \"url\" in \"connect\", and the worker's log"
              .formatted(options, path, answer.status()));
    }
    return answer.body();
  }

  private Answer call(String method, String path, String body)
      throws BackupException, InterruptedException {
    long start = System.nanoTime();
    try {
      Answer answer = send(method, path, body);
      while (answer.isRebalancing() && System.nanoTime() - start < Kafka.TIMEOUT.toNanos()) {
        Thread.sleep(RETRY_DELAY);
        answer = send(method, path, body);
      }
      return answer;
    } catch (ExecutionException | TimeoutException e) {
      throw new BackupException(
          Kind.SERVER,
          "%s doesn't answer: check its workers and the \"url\" in \"connect\" (%s)"
              .formatted(options, requireNonNullElse(e.getCause(), e)),
          e);
    }
  }

  private Answer send(String method, String path, String body)
      throws ExecutionException, TimeoutException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(options.address() + path))
            .headers("Accept", "application/json", "Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    String login = URI.create(options.url()).getUserInfo();
    if (login != null) {
      request.header(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }
    // A request's own timeout would cover only the answer's headers.
    HttpResponse<byte[]> response =
        http.sendAsync(
                request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_ANSWER_SIZE))
            .get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    return new Answer(response.statusCode(), parse(response.body()));
  }

  private static JsonNode parse(byte[] body) {
    try {
      return JsonMapper.shared().readTree(body);
    } catch (JacksonException e) { // Such as the error page of a proxy.
      return JsonMapper.shared().missingNode();
    }
  }
}
