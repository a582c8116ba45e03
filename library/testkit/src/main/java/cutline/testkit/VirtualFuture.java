package cutline.testkit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future that lets virtual time pass while a test waits, since no other thread completes it. */
final class VirtualFuture<T> extends CompletableFuture<T> {

  private final World<?, ?> world;

  VirtualFuture(World<?, ?> world) {
    this.world = world;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new VirtualFuture<>(world);
  }

  @Override
  public T join() {
    await();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    await();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!isDone()) {
      world.runUntil(this::isDone, Math.min(unit.toNanos(timeout), TimeUnit.DAYS.toNanos(1)));
    }
    return super.get(0, unit);
  }

  private void await() {
    if (!isDone()) {
      world.await(this::isDone);
    }
  }
}
