package cutline.bank.config;

/** Where an error is in a user's file. Lines and columns are counted from 1. */
public record FilePosition(String file, int line, int column) {

  private static final int MAX_MESSAGE = 400;
  private static final int MAX_QUOTED = 40;

  /** Returns an error at this position. Control characters are escaped, and long messages cut. */
  public ConfigurationException error(String message) {
    return new ConfigurationException(this + ": " + shown(message));
  }

  @Override
  public String toString() {
    return file + ":" + line + ":" + column;
  }

  static String quoted(String text) {
    return '"' + (text.length() <= MAX_QUOTED ? text : text.substring(0, MAX_QUOTED) + '…') + '"';
  }

  static String shown(String message) {
    StringBuilder text = new StringBuilder();
    for (char c : message.substring(0, Math.min(message.length(), MAX_MESSAGE)).toCharArray()) {
      if (Character.isISOControl(c) || c == '\u2028' || c == '\u2029') {
        text.append("\\u%04x".formatted((int) c));
      } else {
        text.append(c);
      }
    }
    if (message.length() > MAX_MESSAGE) {
      text.append('…');
    }
    return text.toString();
  }
}
