package cutline.cli.client;

import org.jspecify.annotations.Nullable;

/**
 * Where a client reads its commands and writes its results and its log: a terminal, or a script's
 * streams.
 */
interface ClientIo extends AutoCloseable {

  /**
   * Whether a person is typing the commands. If so, the next command can start while a snapshot is
   * still running.
   */
  boolean isInteractive();

  @Nullable String readLine() throws InterruptedException;

  void result(String lines);

  void log(String line);

  @Override
  void close();
}
