package cutline.runtime.contract;

import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Waits for the outcome of a dial attempt, and counts how many times an outcome is reported. */
public final class Dial implements Transport.Dialer {

  private final Function<Connection, End> ends;
  private final CompletableFuture<Object> answer = new CompletableFuture<>();
  private final AtomicInteger answers = new AtomicInteger();

  public Dial() {
    this(End::new);
  }

  public Dial(Function<Connection, End> ends) {
    this.ends = ends;
  }

  @Override
  public Transport.Receiver connected(Connection connection) {
    End end = ends.apply(connection);
    answers.incrementAndGet();
    answer.complete(end);
    return end;
  }

  @Override
  public void failed(DialFailure failure) {
    answers.incrementAndGet();
    answer.complete(failure);
  }

  public End end() {
    if (answered() instanceof End end) {
      return end;
    }
    throw new AssertionError("not connected: " + answered());
  }

  public String failure() {
    if (answered() instanceof DialFailure failure) {
      return failure.reason();
    }
    throw new AssertionError("connected");
  }

  public boolean isAbsent() {
    return answered() instanceof DialFailure failure && failure.isAbsent();
  }

  public int answers() {
    return answers.get();
  }

  private Object answered() {
    return answer.orTimeout(End.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
