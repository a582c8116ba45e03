package cutline.bank.config;

import java.nio.file.Path;
import java.util.List;

/** Reads a file with one {@code NAME HOST PORT} per line. */
public final class BranchesFile {

  private BranchesFile() {}

  /**
   * Returns the branches in the file's order.
   *
   * @throws ConfigurationException if the file is unreadable or invalid, lists no branch, or mixes
   *     loopback addresses with others
   */
  public static List<Member> read(Path file) throws ConfigurationException {
    List<Member> members =
        parse(file.toString(), TextFile.read(file, "lines of the form NAME HOST PORT"));
    List<Member> local = members.stream().filter(Member::isLoopback).toList();
    if (!local.isEmpty() && local.size() < members.size()) {
      throw new ConfigurationException(
          "%s: branches on other machines can't reach %s at %s: list an address that all of them can reach"
              .formatted(file, local.getFirst().name(), local.getFirst().host()));
    }
    return members;
  }

  static List<Member> parse(String file, String text) throws ConfigurationException {
    MemberList members = new MemberList();
    int number = 0;
    for (String line : text.split("\r\n|\r|\n", -1)) {
      number++;
      String content = line.replaceFirst("(?s)#.*", "").replace("\uFEFF", "").strip();
      if (!content.isEmpty()) {
        String where = file + ":" + number;
        members.add(where, number, member(where + ": ", content));
      }
    }
    if (members.all(file).isEmpty()) {
      throw new ConfigurationException(
          file + ": found no branches (expected lines of the form NAME HOST PORT)");
    }
    return members.all(file);
  }

  private static Member member(String where, String content) throws ConfigurationException {
    if (content.matches("[^,\\s]+\\s*,\\s*[^,\\s]+\\s*,\\s*\\d+")) {
      throw new ConfigurationException(where + "separate NAME HOST PORT with spaces, not commas");
    }
    String[] fields = content.split("\\s+", -1);
    if (fields.length != 3) {
      throw new ConfigurationException(
          "%sexpected NAME HOST PORT, found %d field%s"
              .formatted(where, fields.length, fields.length == 1 ? "" : "s"));
    }
    if (!fields[2].matches("-?\\d{1,9}")) {
      throw new ConfigurationException(
          where + FilePosition.shown("'" + fields[2] + "' is not a port"));
    }
    try {
      return new Member(fields[0], fields[1], Integer.parseInt(fields[2]));
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(
          where + FilePosition.shown(String.valueOf(e.getMessage())), e);
    }
  }
}
