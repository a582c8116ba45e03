package cutline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.config.ConfigurationException;
import cutline.core.ChannelOrder;
import cutline.simulation.bug.Bug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScenarioFilesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | t.top is empty; expected the number of processes",
        "'# nothing' | t.top is empty",
        "x | t.top:1:1: the number of processes 'x' is not a whole number",
        "0 | t.top:1:1: the number of processes '0' is not between 1 and 100",
        "101 | t.top:1:1: the number of processes '101' is not between 1 and 100",
        "99999999999999999999 | t.top:1:1: the number of processes",
        "2 3 | t.top:1:3: unexpected '3'; expected only the number of processes",
        "2\\nA 1 | t.top has 1 line after the first, but 2 processes need one each",
        "2\\nA 1\\nB | t.top:3:1: expected NAME TOKENS",
        "2\\nA 1\\nB x | t.top:3:3: the number of tokens 'x' is not a whole number",
        "2\\nA 1\\nB -1 | t.top:3:3: the number of tokens '-1' is not between 0 and",
        "2\\nA 1\\nB 9223372036854775807 | t.top:3:3: the tokens add up to more than",
        "2\\nA 1\\nA 1\\nA B | t.top:3:1: process A is listed twice",
        "2\\nA 1\\nB 1\\nA B\\nB | t.top:5:1: expected FROM TO",
        "2\\nAlfa 1\\nBravo 1\\nAlfa Brvo | t.top:4:6: unknown process 'Brvo'; did you mean Bravo?",
        "1\\nA 1\\nA A | t.top:3:1: channel A→A connects a process to itself",
        "2\\nA 1\\nB 1\\nA B\\nB A\\n A B | t.top:6:2: channel A→B is listed twice",
        "2\\nA 1\\nB 1\\nA B | t.top: there is no path from B to A",
        "1\\nA 1\\n #: unorderd | t.top:3:5: unknown instruction 'unorderd'; did you mean unordered?",
        "1\\nA 1\\n#: break fifo | t.top:3:4: unknown instruction 'break'; expected unordered",
        "1\\nA 1\\n#: unordered A | t.top:3:14: unexpected 'A'; expected #: unordered",
      })
  void invalidTopologyIsRejected(String text, String message) {
    assertThatThrownBy(() -> ScenarioTopology.parse("t.top", text.replace("\\n", "\n")))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void topologyMayHaveAnyWhitespaceAndLineBreaks() throws Exception {
    ScenarioTopology topology =
        ScenarioTopology.parse(
            "t.top", "\uFEFF# two\r\n\r\n2\r\n N2\t7 # rich\r\nN1 0\r\nN1 N2\r\nN2  N1");
    assertThat(topology.tokens()).containsEntry("N1", 0L).containsEntry("N2", 7L).hasSize(2);
    assertThat(topology.topology().channels()).hasSize(2);
    assertThat(topology.total()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sned A B 1 | 1:1: unknown event 'sned'; did you mean send?",
        "hello | 1:1: unknown event 'hello'; expected send FROM TO AMOUNT, snapshot NAME or",
        "send A B | 1:1: expected send FROM TO AMOUNT",
        "send A B 1 2 | 1:12: unexpected '2'; expected send FROM TO AMOUNT",
        "send A B 0 | 1:10: the amount '0' is not between 1 and 9223372036854775807",
        "send A B -1 | 1:10: the amount '-1' is not between 1 and 9223372036854775807",
        "send A B 1.5 | 1:10: the amount '1.5' is not a whole number",
        "send A B 99999999999999999999 | 1:10: the amount '99999999999999999999' is not between",
        "send A X 1 | 1:8: unknown process 'X'; expected a process in the topology",
        "send A A 1 | 1:6: the topology has no channel A→A",
        "snapshot | 1:1: expected snapshot NAME",
        "snapshot C | 1:10: unknown process 'C'",
        "tick 0 | 1:6: the number of ticks '0' is not between 1 and 1000000",
        "tick 1000001 | 1:6: the number of ticks '1000001' is not between 1 and 1000000",
        "tick 1000000\\ntick | 2:1: more than 1,000 snapshots or 1,000,000 ticks in total",
        "tick 1 1 | 1:8: unexpected '1'; expected tick [N]",
        "#: | 1:3: expected {\"say\": \"TEXT\"}, ",
        "tick\\n #: unordered | 2:5: expected {\"say\": \"TEXT\"}",
        "#: break no-deduplication\\n#: break records-again | 2:4: a scenario can have only one bug",
        "#: say \"x\" | 1:4: expected {\"say\": \"TEXT\"}",
        "#: break recording-starts-lat | 1:10: unknown bug 'recording-starts-lat'; did you mean",
        "#: break id-reused | 1:10: unknown bug 'id-reused'; expected break and one of marker-overtakes",
        "tick\\n#: {\"say\": 3, \"x\": 1} | 2:",
        "#: {\"say\": \"\\u001b[2J\"} | 1:",
        "#: {\"say\": null} | 1:",
        "#: {\"read\": null} | 1:",
        "#: {\"ask\": null, \"answers\": [\"a\", \"b\"], \"right\": 0, \"because\": \"c\"} | 1:",
        "#: {\"Say\": \"a\"} | 1:13: a caption needs the key",
        "#: {\"read\": \"A \"} | 1:1: unknown process 'A '",
        "#: {\"ask\": \"?\", \"answers\": [\"a\"], \"right\": 0, \"because\": \"b\"} | 1:",
      })
  void invalidScriptIsRejected(String text, String message) throws Exception {
    ScenarioTopology topology = ScenarioTopology.parse("t.top", TextScenario.TWO);
    assertThatThrownBy(() -> Script.parse("t.events", text.replace("\\n", "\n"), topology))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith("t.events:" + message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"#: %s ", " \t#: %s", "#:%s", "\uFEFF#:  %s\r"})
  void instructionsMayHaveBlanksAroundThem(String form) throws Exception {
    ScenarioTopology topology =
        ScenarioTopology.parse("t.top", form.formatted("unordered") + "\n" + TextScenario.TWO);
    assertThat(topology.topology().channels().values()).containsOnly(ChannelOrder.NON_FIFO);
    assertThat(Script.parse("t.events", form.formatted("break no-deduplication"), topology).bug())
        .isEqualTo(Bug.NO_DEDUPLICATION);
    assertThat(Script.parse("t.events", form.formatted("{\"say\": \"a\"}"), topology).steps())
        .containsExactly(new Script.Step.ShowCaption(new Caption.Say("a")));
  }

  @Test
  void delaysHaveNoInstructions() {
    assertThatThrownBy(() -> Delays.parse("t.delays", "1 2\n#: unordered"))
        .hasMessage("t.delays:2:4: instructions (#:) belong in the topology or the events");
  }

  @Test
  void captionsKeepTheirPlaceInTheScript() throws Exception {
    String events =
        """
        # say nothing: a comment
        #: {"say": "first # \u201cA\u201d"}
        send A B 1 # a comment
        snapshot A
        #: {"say": "second"}
        """;
    ScenarioTopology topology = ScenarioTopology.parse("t.top", TextScenario.TWO);
    Script script = Script.parse("t.events", events, topology);
    assertThat(script.steps()).hasSize(4);
    Delays delays = Delays.parse("t.delays", "1 1 1");
    ScenarioRun run = ScenarioRun.of("t", topology, script, delays, null);
    assertThat(run.captions())
        .containsExactly(
            new ScenarioRun.LogCaption(0, new Caption.Say("first # \u201cA\u201d")),
            new ScenarioRun.LogCaption(3, new Caption.Say("second")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 x | d:1:3: the delay 'x' is not a whole number",
        "1\\n0 | d:2:1: the delay '0' is not between 1 and 1000000",
        "1 -3 | d:1:3: the delay '-3' is not between 1 and 1000000",
        "1000001 | d:1:1: the delay '1000001' is not between 1 and 1000000",
      })
  void invalidDelaysAreRejected(String text, String message) {
    assertThatThrownBy(() -> Delays.parse("d", text.replace("\\n", "\n")))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(message);
  }

  @Test
  @Tag("long")
  void tooManyMessagesAreRejected() throws Exception {
    String events = "snapshot A\n".repeat(1_000);
    StringBuilder top = new StringBuilder("60\n");
    for (int i = 0; i < 60; i++) {
      top.append(i == 0 ? "A" : "P" + i).append(" 0\n");
    }
    for (int i = 0; i < 60; i++) {
      for (int j = 0; j < 60; j++) {
        if (i != j) {
          top.append("%s %s\n".formatted(i == 0 ? "A" : "P" + i, j == 0 ? "A" : "P" + j));
        }
      }
    }
    ScenarioTopology topology = ScenarioTopology.parse("t.top", top.toString());
    Script script = Script.parse("t.events", events, topology);
    assertThatThrownBy(() -> ScenarioRun.of("t", topology, script, Delays.random(1), null))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith("the script sends more than 100,000 messages");
  }
}
