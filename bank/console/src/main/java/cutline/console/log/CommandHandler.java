package cutline.console.log;

import java.util.List;
import java.util.Set;

/** Passes the web page's commands on to a running bank. By default, no command is accepted. */
public interface CommandHandler {

  CommandHandler NONE = new CommandHandler() {};

  /** Returns the accepted commands in the order in which the web page offers them. */
  default Set<Command.Kind> accepted() {
    return Set.of();
  }

  default boolean isPaused() {
    return false;
  }

  /** Returns the submitted commands that are still waiting or running, oldest first. */
  default List<Command> pending() {
    return List.of();
  }

  /** Queues a command for another thread. Returns false if too many commands are waiting. */
  default boolean submit(Command command) {
    return false;
  }
}
