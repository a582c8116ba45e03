package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts nodes in the orders of docs/use/kubernetes.md. A pod is ready once its node is up. */
class StatefulSetTest {

  private final Rollout system = new Rollout(1);
  private boolean isParallel;

  /** Whether each new pod finds its store moved, as after a crash on a volume with new modes. */
  private boolean movesStores;

  StatefulSetTest() throws IOException {
    String guide = Files.readString(Path.of("../../docs/use/kubernetes.md"));
    isParallel = guide.contains("\n  podManagementPolicy: Parallel\n");
  }

  private void replace(String pod, String peers) {
    if (movesStores) {
      system.move(pod);
    }
    system.start(pod, peers);
  }

  private boolean getsReady(String pod) {
    return system.run(6).isUp(pod);
  }

  /** Creates missing pods, as Kubernetes does. Returns whether it has got to the last one. */
  private boolean create(String pods, String peers) {
    for (String pod : Rollout.names(pods)) {
      replace(pod, peers);
      if (!isParallel && !getsReady(pod)) {
        return false;
      }
    }
    return true;
  }

  private void replaceInTurn(List<String> pods, String peers) {
    for (String pod : pods) {
      replace(pod, peers);
      assertThat(getsReady(pod)).as("%s gets ready", pod).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"B, false", "B, true", "BDF, false", "BDF, true"})
  void aSystemIsInstalledRestartedDeployedAndGrown(String pods, boolean moves) {
    movesStores = moves;
    List<String> old = Rollout.names(pods);
    for (String start : List.of("first installation", "cold start")) {
      system.stop(pods);
      assertThat(create(pods, pods)).as(start).isTrue();
      assertThat(old).as(start).allMatch(this::getsReady);
    }
    replaceInTurn(old.reversed(), pods);

    String grown = pods + "YZ";
    assertThat(create("YZ", grown)).isTrue();
    replaceInTurn(old, grown);
    assertThat(Rollout.names(grown)).allMatch(this::getsReady);
    system.snapshot("Z");
  }

  @Test
  void theDefaultOrderNeverGetsPastTheFirstPod() {
    isParallel = false;
    assertThat(create("BDF", "BDF")).isFalse();
    assertThat(system.running).containsOnlyKeys("B");
  }
}
