package cutline.core;

import static cutline.core.ChannelOrder.FIFO;
import static cutline.core.ChannelOrder.NON_FIFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyTest {

  private static SortedMap<Channel, ChannelOrder> channels(String... arrows) {
    SortedMap<Channel, ChannelOrder> channels = new TreeMap<>();
    for (String arrow : arrows) {
      channels.put(new Channel(arrow.substring(0, 1), arrow.substring(1)), FIFO);
    }
    return channels;
  }

  @Test
  void processesAreNumberedInTheOrderOfTheirNames() {
    Topology topology = Topology.complete(List.of("C", "A", "B", "A"), FIFO);

    assertThat(topology.names()).containsExactly("A", "B", "C");
    assertThat(topology.size()).isEqualTo(3);
    assertThat(topology.index("C")).isEqualTo(2);
    assertThat(topology.name(2)).isEqualTo("C");
    assertThat(topology.index("X")).isEqualTo(-1);
  }

  @Test
  void completeTopologyHasAChannelEachWayBetweenEveryTwo() {
    Topology topology = Topology.complete(List.of("A", "B", "C"), NON_FIFO);

    assertThat(topology.channels().keySet().stream().map(Channel::toString))
        .containsExactly("A→B", "A→C", "B→A", "B→C", "C→A", "C→B");
    assertThat(topology.channels().values()).containsOnly(NON_FIFO);
    assertThat(topology.outgoing(1)).containsExactly(0, 2);
    assertThat(topology.incoming(1)).containsExactly(0, 2);
  }

  /**
   * The time to build a topology must be proportional to the number of its channels, because a demo
   * with 256 branches builds 256 topologies of 256 processes each.
   */
  @Test
  @Timeout(60)
  void thousandsOfProcessesAreFast() {
    List<String> names = IntStream.range(0, 2_048).mapToObj(Integer::toString).toList();

    assertThat(Topology.complete(names, FIFO).incoming(0)).hasSize(2_047);
  }

  @Test
  void channelsAreDirected() {
    Topology ring = Topology.of(List.of("A", "B", "C"), channels("AB", "BC", "CA"));

    assertThat(ring.outgoing(0)).containsExactly(1);
    assertThat(ring.incoming(0)).containsExactly(2);
    assertThat(ring.connects(0, 1)).isTrue();
    assertThat(ring.connects(1, 0)).isFalse();
    assertThat(ring.connects(0, 0)).isFalse();
  }

  @Test
  void eachChannelHasItsOwnOrder() {
    SortedMap<Channel, ChannelOrder> channels = channels("AB", "BA");
    channels.put(new Channel("B", "A"), NON_FIFO);
    Topology topology = Topology.of(List.of("A", "B"), channels);

    assertThat(topology.order(0, 1)).isEqualTo(FIFO);
    assertThat(topology.order(1, 0)).isEqualTo(NON_FIFO);
    assertThat(topology.order()).isEqualTo(NON_FIFO);
    assertThat(Topology.complete(List.of("A", "B"), FIFO).order()).isEqualTo(FIFO);
    assertThatThrownBy(() -> topology.order(0, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no channel A→A");
  }

  @Test
  void returnedCollectionsAreCopies() {
    Topology topology = Topology.complete(List.of("A", "B"), FIFO);
    topology.outgoing(0)[0] = 7;
    topology.incoming(0)[0] = 7;
    topology.channels().clear();

    assertThat(topology.outgoing(0)).containsExactly(1);
    assertThat(topology.incoming(0)).containsExactly(1);
    assertThat(topology.channels()).hasSize(2);
  }

  @Test
  void singleProcessNeedsNoChannel() {
    assertThat(Topology.of(List.of("A"), channels()).channels()).isEmpty();
  }

  @Test
  void emptyTopologyIsRejected() {
    assertThatThrownBy(() -> Topology.of(List.of(), channels()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a topology needs at least one process");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "A B", "A\t", "A\n", "A\0"})
  void invalidNameIsRejected(String name) {
    assertThatThrownBy(() -> Topology.complete(List.of("A", name), FIFO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "'%s' is not a valid name: use 1 to 64 characters, no spaces or control characters"
                .formatted(name));
  }

  @Test
  void errorShowsWhereAnInvisibleCharacterIs() {
    assertThatThrownBy(() -> Topology.requireValidName("A\uFEFFB"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'A<invisible>B' is not a valid name");
  }

  @Test
  void namesHaveAtMost64Characters() {
    assertThat(Topology.complete(List.of("A".repeat(64)), FIFO).size()).isEqualTo(1);
    assertThatThrownBy(() -> Topology.complete(List.of("A".repeat(65)), FIFO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void channelOfAnUnknownProcessIsRejected() {
    assertThatThrownBy(() -> Topology.of(List.of("A", "B"), channels("AB", "BA", "BX")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("channel B→X names an unknown process: X");
  }

  @Test
  void channelFromAProcessToItselfIsRejected() {
    assertThatThrownBy(() -> Topology.of(List.of("A"), channels("AA")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("channel A→A connects a process to itself");
  }

  @Test
  void processThatReachesNoOtherIsRejected() {
    assertThatThrownBy(() -> Topology.of(List.of("A", "B", "C"), channels("AB", "BA", "AC")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no path from C to A, so a snapshot started by C would never finish");
  }

  @Test
  void unreachableProcessIsRejected() {
    assertThatThrownBy(() -> Topology.of(List.of("A", "B", "C"), channels("AB", "BA", "CA")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no path from A to C, so a snapshot started by A would never finish");
  }

  @Test
  void unconnectedHalvesAreRejected() {
    assertThatThrownBy(
            () -> Topology.of(List.of("A", "B", "C", "D"), channels("AB", "BA", "CD", "DC")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("there is no path from A to C");
  }
}
