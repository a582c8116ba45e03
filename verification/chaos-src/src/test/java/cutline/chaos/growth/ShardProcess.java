package cutline.chaos.growth;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.chaos.growth.Ledger.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A running {@link ShardMain}, whose calls and snapshots go into a {@link Ledger}. */
final class ShardProcess {

  record Answer(Outcome outcome, String text) {}

  final String id;
  final List<String> log = new CopyOnWriteArrayList<>();
  private final Process process;
  private final Thread reader;
  private volatile CompletableFuture<Answer> answer = new CompletableFuture<>();

  ShardProcess(String id, Process process, Ledger ledger) {
    this.id = id;
    this.process = process;
    reader =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              process.inputReader().lines().forEach(line -> read(line, ledger));
              answer.complete(new Answer(Outcome.UNKNOWN, id + " has ended"));
            });
  }

  private void read(String line, Ledger ledger) {
    String[] words = line.split(" ", -1);
    if (line.startsWith("event call ")) {
      ledger.calls.add(
          new Ledger.Call(
              words[2],
              Long.parseLong(words[3]),
              Long.parseLong(words[4]),
              Outcome.valueOf(words[5])));
    } else if (line.startsWith("event saved ")) {
      ledger.snapshots.add(new Ledger.Saved(words[2], Long.parseLong(words[3])));
    } else if (line.startsWith("event answer ")) {
      answer.complete(new Answer(Outcome.valueOf(words[2]), line.split(" ", 4)[3]));
    } else {
      log.add(line);
    }
  }

  void awaitLog(String text) {
    Drill.until(
        id + " logs: " + text,
        () -> {
          assertThat(reader.isAlive()).as("%s is running", id).isTrue();
          return log.stream().anyMatch(line -> line.contains(text));
        });
  }

  /** Makes the process pay, move accounts and take snapshots, as soon as its node has started. */
  ShardProcess load() throws IOException {
    type("load");
    return this;
  }

  private void type(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  /** Sends a command. The previous one must have been answered. */
  CompletableFuture<Answer> tell(String command) throws IOException {
    var next = new CompletableFuture<Answer>();
    answer = next;
    type(command);
    return next.orTimeout(Drill.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  Answer ask(String command) throws IOException {
    return tell(command).join();
  }

  /** Repeats a command for as long as it is refused, and returns its result. */
  String insist(String command) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Drill.TIMEOUT.toNanos();
    Answer last = ask(command);
    while (last.outcome() == Outcome.REFUSED && System.nanoTime() < deadline) {
      Thread.sleep(Duration.ofMillis(50));
      last = ask(command);
    }
    assertThat(last.outcome()).as("%s at %s: %s", command, id, last).isEqualTo(Outcome.DONE);
    return last.text();
  }

  void close() throws IOException, InterruptedException {
    process.outputWriter().close();
    awaitEnd();
  }

  /** Sends SIGKILL. Unlike {@link Process#destroyForcibly}, this keeps the unread output. */
  void kill() throws InterruptedException {
    process.toHandle().destroyForcibly();
    awaitEnd();
  }

  private void awaitEnd() throws InterruptedException {
    assertThat(process.waitFor(Drill.TIMEOUT) && reader.join(Drill.TIMEOUT))
        .as("%s has ended", id)
        .isTrue();
  }
}
