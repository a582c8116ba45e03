package cutline.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.network.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FragmentsTest {

  private final Fragments fragments = new Fragments();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 49_151, 49_152, 49_153, 98_304, 1_000_000})
  void splitDataCanBeJoined(int size) throws MalformedException {
    Random random = new Random(size);
    byte[] whole = new byte[size];
    random.nextBytes(whole);
    List<byte[]> cut = Fragments.split(whole);
    assertThat(cut)
        .allSatisfy(fragment -> assertThat(fragment).hasSizeLessThan(Connection.MAX_FRAME));
    List<Integer> order = new ArrayList<>();
    for (int fragment = 0; fragment < cut.size(); fragment++) {
      order.add(fragment);
    }
    Collections.shuffle(order, random);
    for (int fragment : order.subList(1, order.size())) {
      assertThat(fragments.add(fragment, cut.size(), cut.get(fragment))).isNull();
    }
    byte[] joined = fragments.add(order.getFirst(), cut.size(), cut.get(order.getFirst()));
    assertThat(Arrays.equals(joined, whole)).isTrue();
  }

  @Test
  void theLargestDataIsAccepted() throws MalformedException {
    int count =
        Math.ceilDiv(Fragments.MAX_TOTAL, Fragments.split(new byte[100_000]).getFirst().length);
    assertThat(fragments.add(count - 1, count, new byte[] {1})).isNull();
    assertThatThrownBy(() -> new Fragments().add(count, count + 1, new byte[] {1}))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void aRepeatedPartChangesNothing() throws MalformedException {
    assertThat(fragments.add(0, 2, new byte[] {1})).isNull();
    assertThat(fragments.add(0, 2, new byte[] {1})).isNull();
    assertThat(fragments.add(1, 2, new byte[] {2})).containsExactly(1, 2);
    assertThat(fragments.add(0, 2, new byte[] {1})).containsExactly(1, 2);
  }

  @Test
  void fragmentsMustNotContradictEachOther() throws MalformedException {
    fragments.add(0, 2, new byte[] {1});
    assertThatThrownBy(() -> fragments.add(1, 3, new byte[] {2}))
        .isInstanceOf(MalformedException.class)
        .hasMessage("a fragment says that there are 3 fragments, but an earlier fragment says 2");
    assertThatThrownBy(() -> fragments.add(0, 2, new byte[] {2}))
        .isInstanceOf(MalformedException.class)
        .hasMessage("fragment 0 arrived twice with different content");
    assertThat(fragments.add(1, 2, new byte[] {2})).containsExactly(1, 2);
  }

  @ParameterizedTest
  @CsvSource({"0,0", "-1,1", "1,1", "0,-1", "0,100000", "2147483647,2147483647"})
  void fragmentNumbersMustBeInRange(int fragment, int count) {
    assertThatThrownBy(() -> fragments.add(fragment, count, new byte[0]))
        .isInstanceOf(MalformedException.class)
        .hasMessage("there is no fragment " + fragment + " of " + count);
  }
}
