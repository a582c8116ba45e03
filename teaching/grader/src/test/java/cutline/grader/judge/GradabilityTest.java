package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GradabilityTest {

  private static final String A = "branch1";
  private static final String B = "branch2";

  /** A bank with its own bank.proto. In each of two snapshots, money is in flight from B to A. */
  static final class Bank {
    IntFunction<Object> opening = dollars -> dollars;
    IntFunction<ByteString> transfer = dollars -> fields(dollars, B);
    IntFunction<ByteString> marker = id -> fields(id, B);
    IntFunction<ByteString> start = id -> fields(id);
    IntFunction<Object> balance = dollars -> dollars;
    IntFunction<Object> channel = GradabilityTest::packed;
    IntFunction<Object> fourthField = _ -> List.of();
    int amount = 20_001;
    int recorded = amount;
    boolean prints = true;
    int lostInSecond;
    boolean wasUnderstood;

    RoundResult run() {
      int share = (int) Round.PAIR.total() / 2;
      List<ByteString> all = List.of(fields(A, "127.0.0.1", 1), fields(B, "127.0.0.1", 2));
      Script script = new Script(parse(Kind.INIT_BRANCH, fields(opening.apply(share), all)), A, B);
      script.wasUnderstood = wasUnderstood;
      StringBuilder output = new StringBuilder();
      for (int id = 1; id <= 2; id++) {
        Message money = script.send(B, A, parse(Kind.TRANSFER, transfer.apply(amount)));
        script.arrive(script.send(CONTROLLER, A, parse(Kind.INIT_SNAPSHOT, start.apply(id))));
        script.arrive(script.send(A, B, parse(Kind.MARKER, marker.apply(id))));
        script.arrive(money, script.send(B, A, parse(Kind.MARKER, marker.apply(id))));
        for (String branch : List.of(A, B)) {
          int dollars = branch.equals(A) ? share + (id - 1) * amount : share - id * amount;
          int inFlight = branch.equals(A) ? recorded - (id - 1) * lostInSecond : 0;
          ByteString part =
              fields(
                  id, balance.apply(dollars), channel.apply(inFlight), fourthField.apply(inFlight));
          script.arrive(script.send(branch, CONTROLLER, parse(Kind.RETURN_SNAPSHOT, fields(part))));
          output.append("%s has %d and %d\n".formatted(branch, dollars, inFlight));
        }
      }
      script.programs.add(
          new Program(CONTROLLER, null, prints ? "" + output : "", List.of(), null));
      return script.result(Round.PAIR);
    }
  }

  private static BankMessage parse(Kind kind, ByteString body) {
    return requireNonNull(BankMessage.parse(kind, body.toByteArray()), "the proxy would miss it");
  }

  /** Encodes a message with the fields 1, 2, and so on. A list is a repeated field. */
  private static ByteString fields(Object... fields) {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (int field = 1; field <= fields.length; field++) {
        Object content = fields[field - 1];
        for (Object value : content instanceof List<?> list ? list : List.of(content)) {
          switch (value) {
            case Integer number -> out.writeInt32(field, number);
            case Double number -> out.writeDouble(field, number);
            case String text -> out.writeString(field, text);
            default -> out.writeBytes(field, (ByteString) value);
          }
        }
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString();
  }

  private static ByteString packed(int dollars) {
    return fields(dollars).substring(1);
  }

  private static ByteString fixed(int bits) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(bits).array());
  }

  private static Named<Bank> bank(String name, Consumer<Bank> change) {
    Bank bank = new Bank();
    change.accept(bank);
    return Named.of(name, bank);
  }

  static Stream<Named<Bank>> otherFields() {
    return Stream.of(
        bank("channels with names", bank -> bank.channel = n -> fields(B, n)),
        bank("channels with numbers", bank -> bank.channel = n -> fields(2, n)),
        bank("channels as messages", bank -> bank.channel = n -> fields(n)),
        bank("channels as text", bank -> bank.channel = n -> "" + n),
        bank("channels as sentences", bank -> bank.channel = n -> B + " → " + A + ": " + n),
        bank("channels as doubles", bank -> bank.channel = n -> (double) n),
        bank("channels as packed fixed32", bank -> bank.channel = n -> fixed(n)),
        bank(
            "channels as packed floats",
            bank -> bank.channel = n -> fixed(Float.floatToIntBits((float) n))),
        bank("channels as sint32", bank -> bank.channel = n -> packed(2 * n)),
        bank(
            "channels in another field",
            bank -> {
              bank.fourthField = bank.channel;
              bank.channel = _ -> B;
            }),
        bank("balance as text", bank -> bank.balance = n -> "" + n),
        bank("balance as a double", bank -> bank.balance = n -> (double) n),
        bank("balance as sint32", bank -> bank.balance = n -> 2 * n),
        bank("opening balance as a double", bank -> bank.opening = n -> (double) n),
        bank("opening balance as sint32", bank -> bank.opening = n -> 2 * n),
        bank("transfer as text", bank -> bank.transfer = n -> fields("" + n, B)),
        bank("transfer as text, with a number", bank -> bank.transfer = n -> fields("" + n, 2)),
        bank("transfer with two numbers", bank -> bank.transfer = n -> fields(n, 2)),
        bank("transfer in a message", bank -> bank.transfer = n -> fields(fields(n))),
        bank("transfer as sint32", bank -> bank.transfer = n -> fields(2 * n)),
        bank("marker as text", bank -> bank.marker = bank.start = id -> fields("s" + id)),
        bank(
            "everything as sint32",
            bank -> {
              bank.opening = bank.balance = n -> 2 * n;
              bank.transfer = n -> fields(2 * n);
              bank.channel = n -> packed(2 * n);
            }));
  }

  @ParameterizedTest
  @MethodSource("otherFields")
  void aBankIsNotBlamedForMessagesThatWeMayHaveMisread(Bank bank) {
    RoundResult result = bank.run();
    assertThat(result.faults).isEmpty();
    assertThat(result.isOutputChecked).isFalse();
    assertThat(result.ungradable).get().asString().contains("bank.proto");
  }

  static Stream<Named<Bank>> mistakes() {
    return Stream.of(
        bank("nothing recorded", bank -> bank.recorded = 0),
        bank(
            "with an unknown field, after an exact snapshot",
            bank -> {
              bank.fourthField = _ -> 7;
              bank.lostInSecond = 1;
            }),
        bank(
            "with an unknown field, after an exact round",
            bank -> {
              bank.fourthField = _ -> 7;
              bank.recorded = 0;
              bank.wasUnderstood = true;
            }),
        bank("recorded twice", bank -> bank.recorded = 2 * bank.amount),
        bank(
            "an amount that looks like text",
            bank -> {
              bank.recorded = '7';
              bank.channel = n -> n == 0 ? List.of() : packed(n);
            }),
        bank(
            "with a name, and a silent controller",
            bank -> {
              bank.recorded = 20_000;
              bank.fourthField = _ -> A;
              bank.prints = false;
            }));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeIsStillAMistake(Bank bank) {
    assertThat(bank.run().faults).isNotEmpty();
  }

  @Test
  void anUnknownFieldDoesNotMatterIfTheSnapshotsAreRight() {
    Bank bank = new Bank();
    bank.fourthField = _ -> 7;
    RoundResult result = bank.run();
    assertThat(result.ungradable).isEmpty();
    assertThat(result.audit.exact()).isEqualTo(2);
    assertThat(result.isUnderstood()).isTrue();
  }
}
