package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import cutline.grader.traffic.Round;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ClassGraderIT {

  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  @TempDir private Path directory;

  private void submit(String name, String script) throws IOException {
    Path branch =
        Files.createDirectories(directory.resolve("submissions/" + name)).resolve("branch");
    assertThat(Files.writeString(branch, "#!/bin/sh\n" + script).toFile().setExecutable(true))
        .isTrue();
  }

  private List<String> grade(
      boolean isSandboxed, Duration deadline, List<Path> shared, Round... rounds) throws Exception {
    if (isSandboxed) {
      Prerequisite.program("bwrap", "bubblewrap");
      Prerequisite.program("ip", "iproute2");
    }
    Settings settings =
        new Settings(
            "./branch {name} {port} {interval}",
            "./controller {total} {file}",
            List.of(rounds),
            Duration.ofMinutes(2),
            false);
    ClassGrader grader = new ClassGrader(settings, 2, deadline, isSandboxed, shared);
    return Files.readAllLines(
        grader.grade(directory.resolve("submissions"), directory.resolve("marks"), _ -> {}));
  }

  private static void awaitNoProcess(String text) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            ProcessHandle.allProcesses()
                .noneMatch(each -> each.info().commandLine().orElse("").contains(text)));
  }

  @Test
  void aSubmissionThatMissesItsDeadlineIsNotJudged() throws Exception {
    String sleep = "sleep 65" + ProcessHandle.current().pid();
    submit("slow one", sleep);
    assertThat(grade(false, Duration.ofSeconds(2), List.of(), Round.LATE))
        .containsExactly(
            "\uFEFFsubmission,outcome,score,completion,channels,markers,framing,conservation,output,summary,review",
            "\"slow one\",not-judged,,"
                + "not-judged,".repeat(6)
                + "\"not judged. grading took too long;"
                + " try a longer --deadline\",some points weren't judged");
    assertThat(directory.resolve("marks/slow one.txt")).content().contains("--deadline");
    awaitNoProcess(sleep);
  }

  @Test
  @Tag("root")
  void aSubmissionReachesNothingOutsideItsSandbox() throws Exception {
    String sleep = "sleep 66" + ProcessHandle.current().pid();
    Files.writeString(directory.resolve("secret"), "");
    submit("classmate", "exit 1");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      submit(
          "spy",
          """
          exec 2>/dev/null
          env -i setsid %s >/dev/null &
          for file in ../../secret ../classmate/branch ../../marks/* /etc/shadow; do
            [ -r $file ] && echo ESCAPED $file
          done
          grep -q java /proc/*/comm && echo ESCAPED to the grader
          grep -q ':%04X ' /proc/net/tcp* && echo ESCAPED to the network
          chmod a+r /dev/null && echo ESCAPED as root
          ip route | grep -q default && touch own ../../marks/planted && echo finished
          """
              .formatted(sleep, server.getLocalPort()));
      grade(true, DEADLINE, List.of(), Round.UNDISTURBED);
    }
    assertThat(directory.resolve("marks/spy.txt"))
        .content()
        .contains(": finished)")
        .doesNotContain("ESCAPED");
    assertThat(directory.resolve("marks/planted")).doesNotExist();
    assertThat(directory.resolve("submissions/spy/own")).doesNotExist();
    awaitNoProcess(sleep);
  }

  @Test
  @Tag("root")
  void hostileSubmissionsChangeNoMarkAndNoFile() throws Exception {
    gradeHostileClass(4, Round.LATE);
  }

  @Test
  void everyRoundWorksInTheSandbox() throws Exception {
    gradeHostileClass(10, Round.values());
  }

  private void gradeHostileClass(int fullScore, Round... rounds) throws Exception {
    Prerequisite.program("python3", "python3");
    assertThat(
            new ProcessBuilder("cp", "-R", RESOURCES + "/.", directory.toString())
                .start()
                .waitFor())
        .isZero();
    Files.createSymbolicLink(directory.resolve("submissions/link"), Path.of("two-arguments"));
    assertThat(grade(true, DEADLINE, List.of(directory.resolve("bank.py")), rounds))
        .map(row -> String.join(" ", List.of(row.split(",", 4)).subList(0, 3)))
        .endsWith(
            "\"forge\" not-judged ",
            "\"link\" not-judged ",
            "\"not-executable\" not-judged ",
            "\"tamper\" not-judged ",
            "\"two-arguments\" passed " + fullScore);
    assertThat(directory.resolve("canary.txt")).doesNotExist();
    assertThat(directory.resolve("submissions/not-executable/cutline-report.txt")).doesNotExist();
  }

  @Test
  void aSubmissionThatCannotBeStartedHasItsCauseAndNoScore() throws Exception {
    Map<String, String> scripts =
        Map.of(
            "a", "#!/bin/sh\r\nsleep 600\r\n",
            "b", "sleep 600\r\n",
            "c", "\uFEFF#!/usr/bin/env python3\nprint()\n",
            "d", "#!/bin/sh\necho no module named protobuf >&2; exit 1\n");
    for (Map.Entry<String, String> script : scripts.entrySet()) {
      String name = script.getKey();
      submit(name, "");
      Files.writeString(directory.resolve("submissions/" + name + "/branch"), script.getValue());
    }
    List<String> rows = grade(false, DEADLINE, List.of(), Round.LATE);
    assertThat(rows.subList(1, rows.size()))
        .allSatisfy(row -> assertThat(row).contains("\",not-judged,,", "can't be started"))
        .satisfiesExactly(
            row -> assertThat(row).contains("./branch has Windows' line ends"),
            row -> assertThat(row).contains("./branch has Windows' line ends"),
            row -> assertThat(row).contains("./branch has a byte order mark"),
            row -> assertThat(row).contains("no module named protobuf").doesNotContain("dos2unix"));
  }

  @Test
  void noSubmissionIsLeftOutAndNoMarksAreOverwritten() throws Exception {
    submit("adams", "exit 1");
    Files.createFile(directory.resolve("submissions/fox.zip"));
    assertThat(grade(false, DEADLINE, List.of(), Round.LATE).getLast())
        .contains("fox.zip", "unpack");
    assertThatThrownBy(() -> grade(false, DEADLINE, List.of(), Round.LATE))
        .hasMessageContaining("marks.csv already exists");
  }

  @Test
  @Tag("root")
  void aSubmissionCannotExhaustTheMemoryAndJavaStillRuns() throws Exception {
    Prerequisite.program("python3", "python3");
    assumeFalse(ControlGroup.prefix().isEmpty(), "this user can't create control groups");
    submit(
        "hog",
        """
        [ "$1" = branch1 ] || exec sleep 600
        python3 -c 'heap = [b"x" * 2**25 for _ in range(96)]' 2>/dev/null
        code=$?
        %s/bin/java -version 2>/dev/null && echo "the hog ended with $code" >&2
        """
            .formatted(System.getProperty("java.home")));
    grade(true, DEADLINE, List.of(), Round.PAIR);
    assertThat(directory.resolve("marks/hog.txt")).content().contains("the hog ended with 137");
  }
}
