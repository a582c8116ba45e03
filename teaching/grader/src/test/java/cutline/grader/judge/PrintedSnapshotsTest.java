package cutline.grader.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PrintedSnapshotsTest {

  /** Two snapshots, between which branch1 pays $20. */
  private static List<Optional<Fault>> check(String output) {
    Script bank = new Script("branch1", "branch2");
    for (int snapshot = 1; snapshot <= 2; snapshot++) {
      bank.arrive(bank.mark("branch1", "branch2", snapshot))
          .arrive(bank.mark("branch2", "branch1", snapshot))
          .returned("branch1", snapshot, snapshot == 1 ? 1_000 : 980, 0)
          .returned("branch2", snapshot, snapshot == 1 ? 1_000 : 1_020, 0);
      if (snapshot == 1) {
        bank.arrive(bank.pay("branch1", "branch2", 20));
      }
    }
    return check(bank.audit(), output);
  }

  private static List<Optional<Fault>> check(Audit audit, String output) {
    PrintedSnapshots printed = new PrintedSnapshots(output);
    return audit.snapshots.parts().map(part -> printed.check(part, true)).toList();
  }

  @Test
  void aWrongBalanceIsFound() {
    assertThat(
            check(
                """
                snapshot_id: 1
                branch1: 1000, branch2->branch1: 0
                snapshot_id: 2
                branch1: 1000, branch2->branch1: 0
                snapshot_id: 3
                """))
        .flatExtracting(fault -> fault.stream().map(Fault::sentence).toList())
        .containsExactly(
            "for snapshot 2, the controller printed $1,000 for branch1, but branch1 returned $980");
  }

  @Test
  void theIdMayComeLast() {
    assertThat(
            check(
                """
                branch1: 1000, branch2->branch1: 0
                snapshot_id: 1
                branch1: 980, branch2->branch1: 0
                snapshot_id: 2
                """))
        .containsOnly(Optional.empty());
  }

  @Test
  void otherFormatsAreNotChecked() {
    assertThat(
            check(
                """
                snapshot_id: 1
                asking branch1:20345
                branch1 has 1000
                  branch2: 0
                branch2 has 1000
                  branch1: 0
                snapshot_id: 2
                """))
        .containsOnly(Optional.empty());
  }

  @Test
  void tooMuchInAChannelIsFoundOnceTheLineIsComplete() {
    String output = "snapshot_id: 1\nbranch1: 1000, branch2->branch1: 777";
    assertThat(check(output)).containsOnly(Optional.empty());
    assertThat(check(output + "\n").getFirst().orElseThrow().sentence())
        .endsWith("printed $777 in flight from branch2 to branch1, but it was $0");
  }

  @Test
  void blanksMaySeparateTheChannels() {
    assertThat(check("snapshot_id: 1\nbranch1: 1000\tbranch2 -> branch1: 7\n").getFirst())
        .isPresent();
  }
}
