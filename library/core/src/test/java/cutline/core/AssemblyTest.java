package cutline.core;

import static cutline.core.SnapshotStatus.ABORTED;
import static cutline.core.SnapshotStatus.COMPLETE;
import static cutline.core.SnapshotStatus.INCOMPLETE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AssemblyTest {

  private static final SnapshotId ID = new SnapshotId("A", 1, 1);

  private final Assembly<Integer, String> assembly = new Assembly<>(ID, List.of("C", "A", "B"));

  private static LocalSnapshot<Integer, String> part(
      String process, int state, Map<String, List<String>> channels) {
    return new LocalSnapshot<>(ID, process, state, new TreeMap<>(channels));
  }

  private static LocalSnapshot<Integer, String> part(String process, int state) {
    return part(process, state, Map.of());
  }

  private SnapshotResult<Integer, String> decision(Report<Integer, String> lastReport) {
    return requireNonNull(assembly.report(lastReport));
  }

  @Test
  void completeWhenAllMembersHaveReported() {
    assertThat(assembly.report(part("B", 2, Map.of("A", List.of("m1", "m2"), "C", List.of()))))
        .isNull();
    assertThat(assembly.report(part("C", 3, Map.of("A", List.of(), "B", List.of("m3"))))).isNull();

    SnapshotResult<Integer, String> snapshot =
        decision(part("A", 1, Map.of("B", List.of(), "C", List.of())));

    TreeMap<String, Integer> states = new TreeMap<>(Map.of("A", 1, "B", 2, "C", 3));
    TreeMap<Channel, List<String>> channels =
        new TreeMap<>(
            Map.of(
                new Channel("A", "B"), List.of("m1", "m2"), new Channel("B", "C"), List.of("m3")));
    assertThat(snapshot)
        .isEqualTo(new SnapshotResult<>(ID, "A", COMPLETE, null, states, channels, 6));
  }

  @Test
  void singleProcessCompletesWithItsOwnReport() {
    Assembly<Integer, String> alone = new Assembly<>(ID, List.of("A"));

    assertThat(requireNonNull(alone.report(part("A", 1))).isComplete()).isTrue();
  }

  @Test
  void missingMembersAreNamed() {
    assembly.report(part("B", 2));

    assertThat(assembly.missing()).containsExactly("A", "C");
    SnapshotResult<Integer, String> snapshot = assembly.decide(INCOMPLETE, "too late");
    assertThat(snapshot.status()).isEqualTo(INCOMPLETE);
    assertThat(snapshot.reason()).isEqualTo("too late");
    assertThat(snapshot.states()).containsExactly(Map.entry("B", 2));
  }

  @Test
  void failedReportAbortsWithItsReason() {
    assembly.report(part("B", 2));

    SnapshotResult<Integer, String> snapshot = decision(new FailedReport<>(ID, "C", "C is full"));

    assertThat(snapshot.status()).isEqualTo(ABORTED);
    assertThat(snapshot.reason()).isEqualTo("C is full");
    assertThat(snapshot.isComplete()).isFalse();
  }

  @Test
  void failedLastReportAborts() {
    assembly.report(part("A", 1));
    assembly.report(part("B", 2));

    assertThat(decision(new FailedReport<>(ID, "C", "C is full")).status()).isEqualTo(ABORTED);
  }

  @Test
  void duplicateReportChangesNothing() {
    assembly.report(part("B", 2));

    assertThat(assembly.report(part("B", 2))).isNull();
    assertThat(assembly.missing()).containsExactly("A", "C");
    assertThat(assembly.reports()).containsExactly(part("B", 2));
  }

  @Test
  void secondReportThatDiffersAborts() {
    assembly.report(part("B", 2));

    SnapshotResult<Integer, String> snapshot = decision(part("B", 3));

    assertThat(snapshot.status()).isEqualTo(ABORTED);
    assertThat(snapshot.reason()).isEqualTo("B sent two different reports for snapshot A.1.1");
  }

  @Test
  void reportFromANonMemberIsIgnored() {
    assertThat(assembly.report(part("X", 1))).isNull();
    assertThat(assembly.report(new FailedReport<>(ID, "X", "X is full"))).isNull();

    assertThat(assembly.reports()).isEmpty();
    assertThat(assembly.missing()).containsExactly("A", "B", "C");
  }

  @Test
  void abortedSnapshotHasTheReason() {
    SnapshotResult<Integer, String> snapshot = assembly.abort("the bank is being restored");

    assertThat(snapshot.status()).isEqualTo(ABORTED);
    assertThat(snapshot.reason()).isEqualTo("the bank is being restored");
    assertThat(snapshot.id()).isEqualTo(ID);
  }

  @Test
  void zeroIsAValidState() {
    for (String process : List.of("A", "B")) {
      assembly.report(part(process, 0));
    }

    assertThat(decision(part("C", 0)).states())
        .isEqualTo(new TreeMap<>(Map.of("A", 0, "B", 0, "C", 0)));
  }

  @Test
  void onlyIncompleteSnapshotsHaveAReason() {
    assertThatThrownBy(() -> snapshot(COMPLETE, "a reason"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("if and only if it is not complete: COMPLETE, reason a reason");
    assertThatThrownBy(() -> snapshot(ABORTED, null)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> snapshot(INCOMPLETE, null))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static SnapshotResult<Integer, String> snapshot(
      SnapshotStatus status, @Nullable String reason) {
    return new SnapshotResult<>(ID, "A", status, reason, new TreeMap<>(), new TreeMap<>(), 0);
  }

  @Test
  void aFailedReportIsNotForgotten() {
    SnapshotId id = new SnapshotId("A", 1, 1);
    Assembly<Integer, String> two = new Assembly<>(id, List.of("A", "B"));
    two.report(new FailedReport<>(id, "B", "unreadable"));
    assertThat(two.report(new LocalSnapshot<>(id, "A", 1, new TreeMap<>())))
        .isEqualTo(two.abort("unreadable"));
  }
}
