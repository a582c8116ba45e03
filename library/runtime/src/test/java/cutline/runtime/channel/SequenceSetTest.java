package cutline.runtime.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.runtime.encoding.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SequenceSetTest {

  private static void assertSame(SequenceSet cursor, NavigableSet<Long> numbers, long base) {
    long upTo = base;
    while (numbers.contains(upTo + 1)) {
      upTo++;
    }
    assertThat(cursor.upTo()).isEqualTo(upTo);
    assertThat(cursor.count()).isEqualTo(base + numbers.size());
    assertThat(cursor.highest())
        .isEqualTo(numbers.isEmpty() ? base : Math.max(base, numbers.last()));
    LongStream samples =
        LongStream.iterate(
            Math.max(1, base - 3), n -> n < base + 2L * SequenceSet.SPAN, n -> n + 7);
    assertThat(samples.filter(n -> cursor.contains(n) != (n <= base || numbers.contains(n))))
        .isEmpty();
  }

  @Test
  void numbersMayBeAddedInAnyOrder() throws MalformedException {
    Random random = new Random(1);
    for (int round = 0; round < 50; round++) {
      long base = random.nextInt(3) * 1_000_000_007L;
      SequenceSet cursor = new SequenceSet(base);
      TreeSet<Long> numbers = new TreeSet<>();
      for (int block = 0; block < 5; block++) {
        int size = 1 + random.nextInt(block == 0 ? SequenceSet.SPAN : 200);
        long first = cursor.upTo() + 1;
        List<Long> some = new ArrayList<>(LongStream.range(first, first + size).boxed().toList());
        Collections.shuffle(some, random);
        some = some.subList(0, random.nextBoolean() ? size : random.nextInt(size + 1));
        some.forEach(cursor::add);
        numbers.addAll(some);
        assertSame(cursor, numbers, base);
        assertSame(SequenceSet.of(cursor.upTo(), cursor.above()), numbers, base);
      }
    }
  }

  @Test
  void twoCursorsCanBeMerged() {
    Random random = new Random(2);
    for (int round = 0; round < 200; round++) {
      SequenceSet one = new SequenceSet(random.nextInt(100));
      SequenceSet other = new SequenceSet(random.nextInt(4) == 0 ? 40_000 : random.nextInt(100));
      TreeSet<Long> numbers = new TreeSet<>();
      for (SequenceSet cursor : List.of(one, other)) {
        LongStream.rangeClosed(1, cursor.upTo()).forEach(numbers::add);
        for (int i = random.nextInt(50); i > 0; i--) {
          long number = cursor.upTo() + 1 + random.nextInt(60);
          cursor.add(number);
          numbers.add(number);
        }
      }
      boolean isMore = !one.containsAll(other);
      long before = one.count();
      one.addAll(other);
      assertSame(one, numbers, 0);
      assertThat(one.count() > before).isEqualTo(isMore);
      assertThat(one.containsAll(other)).isTrue();
    }
  }

  private static SequenceSet of(long upTo, long... above) {
    SequenceSet cursor = new SequenceSet(upTo);
    for (long number : above) {
      cursor.add(number);
    }
    return cursor;
  }

  @Test
  void aCursorContainsAnotherWithFewerNumbers() {
    assertThat(of(5).containsAll(of(5))).isTrue();
    assertThat(of(5).containsAll(of(6))).isFalse();
    assertThat(of(5, 7, 8).containsAll(of(5, 8))).isTrue();
    assertThat(of(5, 7).containsAll(of(5, 8))).isFalse();
    assertThat(of(5, 7).containsAll(of(7))).isFalse();
    assertThat(of(5, 7).containsAll(of(4, 7))).isTrue();
    assertThat(of(5, 7, 9).containsAll(of(4, 6))).isFalse();
    assertThat(of(5, 9).containsAll(of(5, 9, 10))).isFalse();
    assertThat(of(5, 9).containsAll(of(6, 9))).isFalse();
  }

  /** The cursor reuses its bits for later numbers, so it must clear them first. */
  @Test
  void reusedPlacesAreClear() {
    SequenceSet cursor = of(0, 2, 1);
    for (long number = 3; number <= SequenceSet.SPAN + 1; number++) {
      cursor.add(number);
    }
    cursor.add(SequenceSet.SPAN + 3);
    assertThat(cursor.contains(SequenceSet.SPAN + 2)).isFalse();
    assertThat(cursor.contains(SequenceSet.SPAN + 3)).isTrue();
    assertThat(cursor.upTo()).isEqualTo(SequenceSet.SPAN + 1);
    assertThat(cursor.count()).isEqualTo(SequenceSet.SPAN + 2);
  }

  @Test
  void numbersMustBeWithinTheSpan() {
    SequenceSet cursor = of(10, 10 + SequenceSet.SPAN);
    assertThat(cursor.contains(10 + SequenceSet.SPAN)).isTrue();
    assertThat(cursor.above().size()).isEqualTo(SequenceSet.SPAN / Byte.SIZE);
    assertThatThrownBy(() -> cursor.add(11 + SequenceSet.SPAN))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void cursorsThatAreFarApartCanBeMerged() {
    for (long distance :
        new long[] {1, 2, SequenceSet.SPAN - 1, SequenceSet.SPAN, SequenceSet.SPAN + 1}) {
      SequenceSet one = of(100, 102, 105);
      one.addAll(of(100 + distance, 100 + distance + 2));
      assertThat(one.highest()).isEqualTo(Math.max(105, 100 + distance + 2));
      for (long number = 99; number < 100 + distance + 5; number++) {
        assertThat(one.contains(number))
            .as("%d of %d", number, distance)
            .isEqualTo(
                number <= 100 + distance
                    || number == 100 + distance + 2
                    || number == 102
                    || number == 105);
      }
    }
  }

  @Test
  void missingBytesCountAsNotReceived() throws MalformedException {
    SequenceSet cursor = SequenceSet.of(5, ByteString.copyFrom(new byte[] {0, 1}));
    assertThat(cursor.contains(14)).isTrue();
    assertThat(cursor.count()).isEqualTo(6);
    assertThat(cursor.highest()).isEqualTo(14);
    assertThat(of(5, 13).above().toByteArray()).containsExactly(0x80);
    assertThat(of(5, 14).above().toByteArray()).containsExactly(0, 1);
    assertThat(of(5).above().isEmpty()).isTrue();
    assertThat(of(5, 7, 6).above().isEmpty()).isTrue();
  }

  @Test
  void invalidCursorsAreRejected() {
    assertThatThrownBy(() -> SequenceSet.of(-1, ByteString.EMPTY))
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> SequenceSet.of(Long.MAX_VALUE, ByteString.EMPTY))
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(
            () -> SequenceSet.of(1, ByteString.copyFrom(new byte[SequenceSet.SPAN / 8 + 1])))
        .isInstanceOf(MalformedException.class);
  }
}
