package cutline.runtime.encoding;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;

/** Safe handling of bytes and text from other programs. */
public final class Untrusted {

  private static final int MAX_NESTING = 20;
  private static final int MAX_LINE = 1_000;

  private Untrusted() {}

  /**
   * Parses bytes that may come from an attacker. Unknown fields are accepted, because later
   * versions may add fields. Unknown groups are rejected, because proto3 has no groups.
   *
   * @throws MalformedException if the bytes are invalid or nested too deeply
   */
  public static <T extends Message> T parse(Parser<T> parser, byte[] bytes)
      throws MalformedException {
    try {
      CodedInputStream in = CodedInputStream.newInstance(bytes);
      in.setRecursionLimit(MAX_NESTING);
      T parsed = parser.parseFrom(in);
      in.checkLastTagWas(0);
      UnknownFieldSet unknown = parsed.getUnknownFields();
      if (unknown.getSerializedSize() > 0 // This check saves time, because asMap makes a copy.
          && unknown.asMap().values().stream().anyMatch(each -> !each.getGroupList().isEmpty())) {
        throw new MalformedException("an unknown group");
      }
      return parsed;
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("not a valid protocol buffer", e);
    }
  }

  /**
   * Returns the text as a single line of at most 1,000 characters, so that untrusted text can't
   * garble a log.
   */
  public static String line(String foreign) {
    StringBuilder line = new StringBuilder();
    foreign
        .codePoints()
        .limit(MAX_LINE)
        .forEach(c -> line.appendCodePoint(breaksLine(c) ? ' ' : c));
    return line.toString();
  }

  private static boolean breaksLine(int c) {
    return Character.isISOControl(c) || c == 0x2028 || c == 0x2029;
  }
}
