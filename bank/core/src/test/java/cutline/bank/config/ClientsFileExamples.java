package cutline.bank.config;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

final class ClientsFileExamples {

  private ClientsFileExamples() {}

  /** Returns a config.json that contains one valid client and, on line 2, {@code member}. */
  static String and(String member) {
    return "{\"clients\": [{\"id\": 1, \"host\": \"h\", \"port\": 1}],\n" + member + "}";
  }

  static String clients(String clients) {
    return "{\"clients\": [\n" + clients + "]}";
  }

  private static String many(int count, String host) {
    return clients(
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> "{\"id\": %d, \"host\": \"%s\", \"port\": %d}".formatted(i, host, i))
            .collect(Collectors.joining(",\n")));
  }

  static Stream<String> good() {
    return Stream.of(
        and("\"balance\": 0"),
        and("\"interval\": \"1ns\""),
        and("\"interval\": 86400"),
        and("\"probability\": 0"),
        and("\"probability\": 1"),
        and("\"delay\": \"0s\""),
        and("\"delay\": 0"),
        and("\"delay\": \"0s..5s\""),
        and("\"maxAmount\": 1"),
        and("\"seed\": -7"),
        and("\"transport\": \"tcp\""),
        and("\"transport\": \"udp\""),
        and("\"$schema\": \"\""),
        clients("{\"port\": 65535, \"host\": \"::1\", \"id\": \"東京\", \"balance\": 5}"),
        clients("{\"id\": 0, \"host\": \"h\", \"port\": 1}"),
        clients("{\"id\": 1, \"ip\": \"127.0.0.1\", \"port\": 9101}"),
        clients("{\"id\": 1e0, \"host\": \"h\", \"port\": 9.101e3, \"balance\": 10.0}"),
        many(256, "h"));
  }

  static Stream<Arguments> notJson() {
    return Stream.of(
        invalid("", ":1:1: the file is empty (the file should contain a JSON object such as "),
        invalid("{\"clients\": [\n  {\"id\": 1,", ":2:12: this is not JSON: Unexpected end"),
        invalid("{\"balance\": 1,\n}", ":2:1: this is not JSON: Unexpected character ('}'"),
        invalid(
            "{\"balance\": 1\r\n \"seed\": 2}",
            ":2:2: this is not JSON: Unexpected character ('\"'"),
        invalid("{\"balance\": 007}", ":1:"),
        invalid("// clients\n{}", ":1:1: this is not JSON: Unexpected character ('/'"),
        invalid("{\"balance\": 1" + "0".repeat(1001) + "}", ":1:"),
        invalid("{\"probability\": 1e99999999999}", ":1:"),
        invalid("{\"seed\": 1,\n \"seed\": 1}", ":2:"));
  }

  /** Returns invalid files that both the parser and the JSON schema must reject. */
  static Stream<Arguments> wrongShape() {
    return Stream.of(
        invalid("[]", ":1:1: this must be an object"),
        invalid("{}", ":1:1: this has no \"clients\""),
        invalid(
            and("\"probabilty\": 1"),
            ":2:1: unknown key \"probabilty\"; did you mean \"probability\"?"),
        invalid(and("\"\\n\\u001b\": 1"), ":2:1: unknown key \"\\u000a\\u001b\"; known keys are "),
        invalid("{\"clients\": {}}", ":1:2: \"clients\" must be an array"),
        invalid(many(257, "h"), ":1:2: found 257 members, but the maximum is 256"),
        invalid(clients("7"), ":2:1: an entry of \"clients\" must be an object"),
        invalid(
            clients("{\"port\": 1, \"host\": \"h\"}"),
            ":2:1: an entry of \"clients\" has no \"id\""),
        invalid(id("true"), ":2:2: \"id\" must be a number"),
        invalid(id("-1"), ":2:2: \"id\" must be from 0 to 9223372036854775807"),
        invalid(id("1.5"), ":2:2: \"id\" must be a whole number"),
        invalid(id("\"a b\""), ":2:1: 'a b' is not a valid name: use 1 to 64 characters"),
        invalid(host("\"a b\""), ":2:1: 'a b' is not a host name or an address"),
        invalid(
            host("\"h\", \"ip\": \"h\""),
            ":2:24: \"ip\" and \"host\" mean the same; remove one of them"),
        invalid(port("\"9101\""), ":2:24: \"port\" must be a number"),
        invalid(port("65536"), ":2:24: \"port\" must be from 1 to 65535"),
        invalid(and("\"interval\": -1"), ":2:1: \"interval\" must be from 0 to 86400"),
        invalid(
            and("\"interval\": \"ten\\nseconds\""),
            ":2:1: \"interval\" is invalid: 'ten\\u000aseconds' is not a duration (expected a"
                + " number"),
        invalid(and("\"probability\": 1.5"), ":2:1: \"probability\" must be from 0 to 1"),
        invalid(and("\"delay\": \"0..5s\""), ":2:1: \"delay\" is invalid: '0' is not a duration"),
        invalid(and("\"maxAmount\": 0"), ":2:1: \"maxAmount\" must be from 1 to "),
        invalid(and("\"transport\": \"http\""), ":2:1: \"transport\" must be tcp or udp"));
  }

  /** Returns files that the JSON schema accepts, but that the parser must reject. */
  static Stream<Arguments> wrongMeaning() {
    String first = "{\"id\": 1, \"host\": \"h\", \"port\": 7, \"balance\": 9223372036854775807},\n";
    return Stream.of(
        invalid(
            clients(first + "{\"id\": \"1\", \"host\": \"h\", \"port\": 2}"),
            ":3:1: the name 1 was already used on line 2"),
        invalid(
            clients(first + "{\"id\": 2, \"host\": \"h\", \"port\": 7}"),
            ":3:1: the address h 7 was already used on line 2"),
        invalid(
            clients(first + "{\"id\": 2, \"host\": \"h\", \"port\": 2}"),
            ":1:2: \"clients\" have balances that add up to more than 9223372036854775807"),
        invalid(
            many(256, "h".repeat(200)),
            ":1:2: all names and hosts together are longer than 48 KiB"),
        invalid(and("\"interval\": 1e-10"), ":2:1: \"interval\" must be more than 0"),
        invalid(
            and("\"delay\": \"5s..1s\""),
            ":2:1: \"delay\" is invalid: '5s..1s' ends before it starts"));
  }

  private static String id(String id) {
    return clients("{\"id\": " + id + ", \"host\": \"h\", \"port\": 1}");
  }

  private static String host(String host) {
    return clients("{\"id\": 1, \"host\": " + host + ", \"port\": 1}");
  }

  private static String port(String port) {
    return clients("{\"id\": 1, \"host\": \"h\", \"port\": " + port + "}");
  }

  private static Arguments invalid(String text, String message) {
    return Arguments.of(text, "config.json" + message);
  }
}
