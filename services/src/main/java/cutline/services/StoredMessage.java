package cutline.services;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

final class StoredMessage {

  static final String COLUMNS = "key, type, headers, payload";

  private StoredMessage() {}

  static Message read(ResultSet row, int column) throws SQLException {
    String[] pairs = (String[]) row.getArray(column + 2).getArray();
    Map<String, String> headers = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      headers.put(pairs[i], pairs[i + 1]);
    }
    return new Message(
        row.getString(column + 1), row.getString(column), headers, row.getBytes(column + 3));
  }

  static String[] headers(Message message) {
    List<String> pairs = new ArrayList<>();
    message.headers().forEach((name, value) -> Collections.addAll(pairs, name, value));
    return pairs.toArray(String[]::new);
  }
}
