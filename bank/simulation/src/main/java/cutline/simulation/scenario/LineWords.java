package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.bank.config.DidYouMean;
import cutline.bank.config.FilePosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The words in one line of a text file, with their positions for error messages. */
public final class LineWords {

  public record Word(String text, FilePosition place) {

    public ConfigurationException error(String message) {
      return place.error(message);
    }

    public ConfigurationException unknown(String what, Collection<String> known, String expected) {
      return error(
          "unknown %s %s%s"
              .formatted(
                  what,
                  quoted(),
                  DidYouMean.closest(text.substring(0, Math.min(text.length(), 100)), known)
                      .map(guess -> "; did you mean " + guess + "?")
                      .orElse(expected.isEmpty() ? "" : "; expected " + expected)));
    }

    public String quoted() {
      return "'" + (text.length() > 70 ? text.substring(0, 70) + "…" : text) + "'";
    }

    public long number(String what, long min, long max) throws ConfigurationException {
      if (!WHOLE.matcher(text).matches()) {
        throw error("%s %s is not a whole number".formatted(what, quoted()));
      }
      try {
        long number = Long.parseLong(text);
        if (number >= min && number <= max) {
          return number;
        }
      } catch (NumberFormatException _) {
        // The number is too large for a long, so it is reported as out of range below.
      }
      throw error("%s %s is not between %d and %d".formatted(what, quoted(), min, max));
    }
  }

  private static final Pattern WHOLE = Pattern.compile("[+-]?[0-9]+");
  private static final Pattern WORD = Pattern.compile("\\S+");

  private final FilePosition start;
  private final List<Word> words;

  private LineWords(FilePosition start, List<Word> words) {
    this.start = start;
    this.words = words;
  }

  /** Returns the words of each line, without comments ({@code #}) and empty lines. */
  public static List<LineWords> lines(String file, String text) {
    List<LineWords> lines = new ArrayList<>();
    for (String line : split(text)) {
      lines.add(of(file, lines.size() + 1, line));
    }
    lines.removeIf(line -> line.count() == 0);
    return lines;
  }

  /** Returns the words of each instruction. */
  static List<LineWords> instructions(String file, String text) {
    List<LineWords> instructions = new ArrayList<>();
    String[] lines = split(text);
    for (int index = 0; index < lines.length; index++) {
      int start = instructionStart(lines[index]);
      if (start > 0) {
        instructions.add(of(file, index + 1, start + 1, lines[index].substring(start)));
      }
    }
    return instructions;
  }

  /** Returns the index after the {@code #:} that starts a line, or 0 if it isn't an instruction. */
  static int instructionStart(String line) {
    return line.stripLeading().startsWith("#:") ? line.indexOf(':') + 1 : 0;
  }

  static LineWords of(String file, int line, String text) {
    int comment = text.indexOf('#');
    return of(file, line, 1, comment < 0 ? text : text.substring(0, comment));
  }

  static String[] split(String text) {
    return (text.startsWith("\uFEFF") ? text.substring(1) : text).split("\r\n|\r|\n", -1);
  }

  /** Splits a part of a line into words. The part starts at {@code column}, counted from 1. */
  static LineWords of(String file, int line, int column, String piece) {
    List<Word> words = new ArrayList<>();
    Matcher word = WORD.matcher(piece);
    while (word.find()) {
      words.add(new Word(word.group(), new FilePosition(file, line, column + word.start())));
    }
    return new LineWords(new FilePosition(file, line, column), words);
  }

  ConfigurationException error(String message) {
    return (count() == 0 ? start : get(0).place()).error(message);
  }

  public int count() {
    return words.size();
  }

  public Word get(int index) {
    return words.get(index);
  }

  public void requireCount(int min, int max, String expected) throws ConfigurationException {
    if (count() > max) {
      throw get(max).error("unexpected %s; expected %s".formatted(get(max).quoted(), expected));
    }
    if (count() < min) {
      throw error("expected " + expected);
    }
  }
}
