package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.bank.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** Supplies a delay in ticks for each message, in the order in which the messages are sent. */
public interface Delays {

  /** Names the delays that the test program of Princeton's COS418 course draws. */
  Path COS418 = Path.of("cos418");

  int next() throws ConfigurationException;

  /** Returns these delays, followed by {@code others}. */
  default Delays orElse(Delays others) {
    return () -> {
      try {
        return next();
      } catch (ConfigurationException _) {
        return others.next();
      }
    };
  }

  static Delays random(long seed) {
    Random random = new Random(seed);
    return () -> 1 + random.nextInt(5);
  }

  /**
   * Reads a file with numbers separated by whitespace. {@code #} starts a comment. Instead of a
   * file, {@code file} can be {@link #COS418}.
   */
  static Delays read(Path file) throws ConfigurationException {
    return parse(file.toString(), text(file));
  }

  static String text(Path file) throws ConfigurationException {
    if (!file.equals(COS418)) {
      return TextFile.read(file, "whole numbers of ticks");
    }
    try (InputStream in =
        Objects.requireNonNull(Delays.class.getResourceAsStream("cos418.delays"))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Delays parse(String file, String text) throws ConfigurationException {
    List<LineWords> instructions = LineWords.instructions(file, text);
    if (!instructions.isEmpty()) {
      throw instructions.getFirst().error("instructions (#:) belong in the topology or the events");
    }
    List<Integer> delays = new ArrayList<>();
    for (LineWords line : LineWords.lines(file, text)) {
      for (int word = 0; word < line.count(); word++) {
        delays.add(Math.toIntExact(line.get(word).number("the delay", 1, 1_000_000)));
      }
    }
    return new Delays() {
      private int used;

      @Override
      public int next() throws ConfigurationException {
        if (used == delays.size()) {
          throw new ConfigurationException(
              "%s has only %d delays, but message %d needs one; each transfer and each marker uses one delay"
                  .formatted(file, delays.size(), used + 1));
        }
        return delays.get(used++);
      }
    };
  }
}
