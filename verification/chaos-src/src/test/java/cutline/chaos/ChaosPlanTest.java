package cutline.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.chaos.ChaosPlan.Fault;
import cutline.chaos.ChaosPlan.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChaosPlanTest {

  private static final List<String> BRANCHES = List.of("A", "B", "C");

  private static ChaosPlan plan(long seed, int kills) {
    return ChaosPlan.of(seed, BRANCHES, kills);
  }

  @Test
  void theSameSeedCreatesTheSamePlan() {
    assertThat(plan(7, 50)).isEqualTo(plan(7, 50));
    assertThat(plan(7, 50)).isNotEqualTo(plan(8, 50));
  }

  /** A seed in a bug report must lead to the same faults on every machine and with every JDK. */
  @Test
  void aSeedsPlanNeverChanges() {
    assertThat(plan(1, 4).faults())
        .extracting(fault -> fault.kind() + " " + fault.branch())
        .containsExactly("STOP A", "KILL A", "KILL A", "STOP A", "STOP A", "KILL A", "KILL B");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 20, 200})
  void hasExactlyTheRequestedNumberOfKills(int kills) {
    for (long seed = 0; seed < 100; seed++) {
      assertThat(plan(seed, kills).kills()).isEqualTo(kills);
    }
  }

  @Test
  void everyBranchHasEveryKindOfFault() {
    List<Fault> faults = plan(1, 200).faults();
    for (Kind kind : Kind.values()) {
      for (String branch : BRANCHES) {
        assertThat(faults).anyMatch(fault -> fault.kind() == kind && fault.branch().equals(branch));
      }
    }
    assertThat(faults).noneMatch(fault -> fault.after().isNegative());
    assertThat(faults).noneMatch(fault -> fault.lasting().isNegative());
  }
}
