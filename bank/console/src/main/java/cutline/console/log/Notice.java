package cutline.console.log;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message to users, often about the result of a command. {@code balances} contains the answers to
 * the command {@code naive}, and is empty in all other notices.
 */
public record Notice(
    String text,
    @JsonIgnore @Nullable Command command,
    boolean done,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> balances) {

  public static Notice of(String text) {
    return new Notice(text, null, true, Map.of());
  }

  public static Notice of(Command command, boolean done, String text) {
    return new Notice(text, command, done, Map.of());
  }

  @JsonProperty("command")
  Command.@Nullable Kind kind() {
    return command == null ? null : command.kind();
  }

  @JsonProperty
  @Nullable String process() {
    return command == null ? null : command.process();
  }

  @JsonProperty
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @Nullable Long sum() {
    return balances.isEmpty() ? null : balances.values().stream().mapToLong(Long::longValue).sum();
  }
}
