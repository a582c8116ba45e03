package cutline.cli.command;

import cutline.runtime.listener.HaltCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Lets a command's thread wait until there is a reason to end this process. */
public final class ShutdownLatch {

  private final CompletableFuture<Void> shutdown = new CompletableFuture<>();
  private volatile boolean hasHalted;

  /** Whether the member has halted, so that its last changes may not have been committed. */
  public boolean hasHalted() {
    return hasHalted;
  }

  public void request() {
    shutdown.complete(null);
  }

  public void halted(HaltCause cause, String reason) {
    hasHalted = true;
    int exitCode = cause == HaltCause.BUG ? ExitCode.BUG : ExitCode.CONFIGURATION;
    shutdown.completeExceptionally(new CommandException(exitCode, reason));
  }

  public void failed(Throwable bug) {
    shutdown.completeExceptionally(bug);
  }

  public void await() throws InterruptedException, CommandException {
    try {
      shutdown.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandException known) {
        throw known;
      }
      throw new AssertionError("ended by a bug", e.getCause());
    }
  }
}
