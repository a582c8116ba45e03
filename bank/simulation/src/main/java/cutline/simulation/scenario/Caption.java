package cutline.simulation.scenario;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.runtime.encoding.Untrusted;
import java.util.List;

/** A message or question in a scenario file, shown to people who watch the scenario. */
@JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
public sealed interface Caption {

  /** Text that is also printed to a terminal, so it must not contain escape sequences. */
  record Say(String say) implements Caption {

    public Say {
      if (say.isBlank() || !say.equals(Untrusted.line(say))) {
        throw new IllegalArgumentException(
            "\"say\" needs one line of 1 to 1,000 characters, without control characters");
      }
    }
  }

  /** Asks a process for its balance, to show what adding up the answers leads to. */
  record Read(String read) implements Caption {}

  /**
   * A question to answer before the scenario continues.
   *
   * @param right the index of the right answer, starting at 0
   */
  record Ask(String ask, List<String> answers, int right, String because) implements Caption {

    public Ask {
      answers = List.copyOf(answers);
      if (answers.size() < 2 || right < 0 || right >= answers.size()) {
        throw new IllegalArgumentException(
            "a question needs at least two answers, one of them right");
      }
    }
  }
}
