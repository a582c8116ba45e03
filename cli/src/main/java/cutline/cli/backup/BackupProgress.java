package cutline.cli.backup;

import cutline.backup.Progress;
import cutline.runtime.Untrusted;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Future;

record BackupProgress(PrintWriter out, boolean isTerminal) implements Progress {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Override
  public void say(String sentence) {
    out.println(Untrusted.line(sentence));
    out.flush();
  }

  @Override
  public void show(SortedMap<String, ? extends Future<?>> running, Path directory)
      throws InterruptedException {
    long started = System.nanoTime();
    Map<String, String> done = new HashMap<>();
    String start = isTerminal ? "\033[K" : "";
    String up = "";
    while (true) {
      StringBuilder lines = new StringBuilder(up);
      for (Map.Entry<String, ? extends Future<?>> each : running.entrySet()) {
        String name = each.getKey();
        boolean isNew = !done.containsKey(name);
        boolean isDone = each.getValue().isDone(); // Ask first, or the last line could be outdated.
        String line =
            isNew ? line(each, directory.resolve(name + ".dump"), started) : done.get(name);
        if (isNew && isDone) {
          done.put(name, line);
        }
        if (isTerminal || (isNew && done.containsKey(name))) {
          lines.append(start).append(line).append('\n');
        }
      }
      out.print(lines);
      out.flush();
      if (done.size() == running.size()) {
        return;
      }
      up = isTerminal ? "\033[%dA".formatted(running.size()) : "";
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static String line(Map.Entry<String, ? extends Future<?>> each, Path file, long started) {
    String state =
        switch (each.getValue().state()) {
          case RUNNING -> "...";
          case SUCCESS -> "done";
          case FAILED -> "failed";
          case CANCELLED -> "canceled";
        };
    return String.format(
        Locale.ROOT,
        "%-16s %-8s %s %6.1f s",
        each.getKey(),
        state,
        size(file),
        (System.nanoTime() - started) / 1e9);
  }

  /** Returns an empty string if the file doesn't exist, because the database isn't dumped. */
  private static String size(Path file) {
    try {
      return String.format(Locale.ROOT, "%,9.1f MB", Files.size(file) / 1e6);
    } catch (IOException e) {
      return "";
    }
  }
}
