package cutline.testkit;

import static cutline.testkit.Descriptions.kind;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Field;
import com.google.protobuf.Value;
import java.time.DayOfWeek;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DescriptionsTest {

  private record Tagged(DayOfWeek tag, int amount) {}

  private record Envelope(Record content) {}

  private static Value number(double number) {
    return Value.newBuilder().setNumberValue(number).build();
  }

  @Test
  void casesAndEnumsMakeAKindButValuesDoNot() {
    Stream<Object> messages =
        Stream.of(
            new Tagged(DayOfWeek.MONDAY, 1),
            new Tagged(DayOfWeek.FRIDAY, 1),
            new Envelope(new Tagged(DayOfWeek.MONDAY, 1)),
            new Envelope(new Tagged(DayOfWeek.FRIDAY, 1)),
            number(1),
            Value.newBuilder().setStringValue("").build(),
            Field.newBuilder().setKind(Field.Kind.TYPE_BOOL).build(),
            Field.getDefaultInstance());
    assertThat(messages.map(Descriptions::kind)).doesNotHaveDuplicates();
    assertThat(kind(new Tagged(DayOfWeek.MONDAY, 1)))
        .isEqualTo(kind(new Tagged(DayOfWeek.MONDAY, 2)));
    assertThat(kind(number(1))).isEqualTo(kind(number(2)));
  }

  @Test
  void aGeneratedMessageShowsItsType() {
    assertThat(Descriptions.text(Field.newBuilder().setNumber(1).setName("a").build()))
        .isEqualTo("Field{number: 1 name: \"a\"}");
  }
}
