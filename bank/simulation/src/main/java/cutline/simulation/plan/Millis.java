package cutline.simulation.plan;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * Marks a value in nanoseconds that is written to JSON in milliseconds. For example, 145,502,531 ns
 * is written as {@code 145.502531}.
 */
@JacksonAnnotationsInside
@JsonSerialize(using = Millis.Writer.class)
@JsonDeserialize(using = Millis.Reader.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
public @interface Millis {

  final class Writer extends ValueSerializer<Long> {

    public Writer() {}

    @Override
    public void serialize(Long nanos, JsonGenerator json, SerializationContext context) {
      json.writeNumber(nanos / 1e6);
    }
  }

  final class Reader extends ValueDeserializer<Long> {

    public Reader() {}

    @Override
    public Long deserialize(JsonParser json, DeserializationContext context) {
      return Math.round(json.getDoubleValue() * 1e6);
    }
  }
}
