package cutline.bank.config;

import cutline.bank.config.ClientsConfig.Entry;
import cutline.bank.domain.DurationRange;
import cutline.core.ChannelOrder;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads and validates the clients' {@code config.json}, and fills in the defaults. */
public final class ClientsFile {

  private static final List<String> KEYS =
      List.of(
          "$schema",
          "clients",
          "balance",
          "interval",
          "probability",
          "delay",
          "maxAmount",
          "seed",
          "transport",
          "tls");

  private static final List<String> CLIENT_KEYS = List.of("id", "host", "ip", "port", "balance");
  private static final String CONTENT =
      "a JSON object such as {\"clients\": [{\"id\": 1, \"host\": \"127.0.0.1\", \"port\": 9101}]}";

  private ClientsFile() {}

  /**
   * Reads the file, which must list at least one client.
   *
   * @throws ConfigurationException if the file is unreadable or invalid; for invalid contents, the
   *     message gives the line and column
   */
  public static ClientsConfig read(Path file) throws ConfigurationException {
    return parse(file.toString(), TextFile.read(file, CONTENT));
  }

  static ClientsConfig parse(String file, String text) throws ConfigurationException {
    try {
      return config(JsonValue.read(file, text));
    } catch (ConfigurationException e) {
      // A file in another shape has many mistakes. Without an example, its author would learn the
      // right shape one refusal at a time.
      throw startsWithClient(file, text)
          ? e
          : new ConfigurationException(
              "%s (the file should contain %s)".formatted(e.getMessage(), CONTENT), e);
    }
  }

  private static boolean startsWithClient(String file, String text) {
    try {
      List<JsonValue> clients = JsonValue.read(file, text).get("clients").items();
      if (!clients.isEmpty()) {
        member(clients.getFirst());
      }
      return !clients.isEmpty();
    } catch (ConfigurationException e) {
      return false;
    }
  }

  private static ClientsConfig config(JsonValue root) throws ConfigurationException {
    root.requireOnly(KEYS);
    return new ClientsConfig(
        clients(root.get("clients"), root.find("balance", ClientsFile::dollars, 1_000L)),
        root.find("interval", ClientsFile::interval, Duration.ofSeconds(10)),
        root.find("probability", value -> value.number(0, 1).doubleValue(), 0.2),
        root.find("delay", ClientsFile::delay, exactly(Duration.ofSeconds(5))),
        root.find("maxAmount", value -> value.wholeNumber(1, Long.MAX_VALUE), 100L),
        root.find(
            "seed",
            value -> OptionalLong.of(value.wholeNumber(Long.MIN_VALUE, Long.MAX_VALUE)),
            OptionalLong.empty()),
        root.find("transport", value -> Optional.of(order(value)), Optional.empty()),
        root.find("tls", value -> Optional.of(value.text()), Optional.empty()));
  }

  private static long dollars(JsonValue value) throws ConfigurationException {
    return value.wholeNumber(0, Long.MAX_VALUE);
  }

  private static List<Entry> clients(JsonValue array, long openingBalance)
      throws ConfigurationException {
    MemberList members = new MemberList();
    List<Entry> clients = new ArrayList<>();
    BigInteger together = BigInteger.ZERO;
    for (JsonValue each : array.items()) {
      each.requireOnly(CLIENT_KEYS);
      Member member = member(each);
      members.add(each.place().toString(), each.place().line(), member);
      Entry client = new Entry(member, each.find("balance", ClientsFile::dollars, openingBalance));
      clients.add(client);
      together = together.add(BigInteger.valueOf(client.balance()));
    }
    if (clients.isEmpty()) {
      throw array.error("must list at least one client");
    }
    if (together.bitLength() >= Long.SIZE) {
      throw array.error("have balances that add up to more than " + Long.MAX_VALUE);
    }
    members.all(array.place().toString());
    return clients;
  }

  private static Member member(JsonValue client) throws ConfigurationException {
    JsonValue id = client.get("id");
    String name = id.isText() ? id.text() : Long.toString(id.wholeNumber(0, Long.MAX_VALUE));
    JsonValue ip = client.find("ip");
    if (ip != null && client.find("host") != null) {
      throw ip.error("and \"host\" mean the same; remove one of them");
    }
    String host = (ip == null ? client.get("host") : ip).text();
    int port = (int) client.get("port").wholeNumber(1, 65_535);
    try {
      return new Member(name, host, port);
    } catch (IllegalArgumentException e) {
      throw client.place().error(String.valueOf(e.getMessage()));
    }
  }

  private static ChannelOrder order(JsonValue transport) throws ConfigurationException {
    return switch (transport.text()) {
      case "tcp" -> ChannelOrder.FIFO;
      case "udp" -> ChannelOrder.NON_FIFO;
      default -> throw transport.error("must be tcp or udp");
    };
  }

  private static Duration interval(JsonValue value) throws ConfigurationException {
    Duration interval = duration(value);
    if (interval.isZero()) {
      throw value.error("must be more than 0");
    }
    return interval;
  }

  private static Duration duration(JsonValue value) throws ConfigurationException {
    if (!value.isText()) {
      BigDecimal seconds = value.number(0, Duration.ofDays(1).toSeconds());
      return Duration.ofNanos(seconds.movePointRight(9).longValue());
    }
    try {
      return Durations.parse(value.text());
    } catch (IllegalArgumentException e) {
      throw value.error("is invalid: " + e.getMessage());
    }
  }

  private static DurationRange delay(JsonValue value) throws ConfigurationException {
    if (!value.isText() || !value.text().contains("..")) {
      return exactly(duration(value));
    }
    try {
      return Durations.parseRange(value.text());
    } catch (IllegalArgumentException e) {
      throw value.error("is invalid: " + e.getMessage());
    }
  }

  private static DurationRange exactly(Duration duration) {
    return new DurationRange(duration, duration);
  }
}
