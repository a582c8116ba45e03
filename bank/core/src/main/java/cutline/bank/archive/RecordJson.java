package cutline.bank.archive;

import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts records to and from one line of JSON, with the fields in their declared order. */
public final class RecordJson {

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private RecordJson() {}

  public static String line(Record value) {
    return MAPPER.writeValueAsString(value);
  }

  static <T extends Record> T read(String text, Class<T> type) {
    return MAPPER.readValue(text, type);
  }
}
