package cutline.chaos.standby;

import cutline.cli.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.UUID;

/** A running {@link Teller}, as its {@link Drill} sees it. Its id starts with its node's name. */
record TellerProcess(String id, String machine, int port, Program program) {

  record Event(long time, String rest) {}

  String node() {
    return id.substring(0, 1);
  }

  /** Returns the first event that starts with these words. */
  Optional<Event> said(String words) {
    try {
      return program.out().stream()
          .map(line -> (line + " ").split(" ", 2))
          .filter(line -> line[1].startsWith(words + " "))
          .map(
              line -> new Event(Long.parseLong(line[0]), line[1].substring(words.length()).strip()))
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Event await(String words) {
    return Drill.eventually(id + " says: " + words, () -> said(words));
  }

  /** Gives a command, and returns the words with which its answer will start. */
  String tell(String command) throws IOException {
    String request = UUID.randomUUID().toString();
    program.type(request + " " + command);
    return "answer " + request;
  }

  String ask(String command) throws IOException {
    return await(tell(command)).rest();
  }

  boolean isRunning() {
    return program.process().isAlive() && said("ended").isEmpty() && said("failed").isEmpty();
  }

  boolean isOwner() {
    return isRunning() && said("owner").isPresent();
  }

  void kill() throws InterruptedException {
    program.process().destroyForcibly().waitFor();
  }
}
