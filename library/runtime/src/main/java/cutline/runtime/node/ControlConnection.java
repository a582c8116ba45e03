package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.runtime.channel.ReadThrottle;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.wire.Frame;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection from a program that sends requests to this process but isn't its peer, such as a
 * controller. This class is thread-safe.
 */
public final class ControlConnection {

  /** Reading pauses while more than this many bytes of requests are waiting. */
  private static final int MAX_WAITING = 512 * 1024;

  /**
   * If the requests of all control connections take up more than this many bytes, a connection that
   * sends too fast is closed.
   */
  private static final int MAX_TOTAL_WAITING = 32 * 1024 * 1024;

  private static final int MAX_UNREAD = 1024 * 1024;

  private final Connection connection;
  private final ReadThrottle throttle;
  private final AtomicInteger totalWaiting;

  /**
   * Requests in order of arrival. The first may already be running. To access the queue,
   * synchronize on it.
   */
  private final Queue<Request> waiting = new ArrayDeque<>();

  private volatile boolean gone;

  private record Request(Runnable start, int weight) {}

  ControlConnection(Connection connection, AtomicInteger totalWaiting) {
    this.connection = connection;
    this.throttle = new ReadThrottle(connection, MAX_WAITING);
    this.totalWaiting = totalWaiting;
    connection.limitUnread(MAX_UNREAD);
  }

  /** Returns a frame with a request to a process, or with its reply. */
  public static byte[] frame(byte[] message) {
    return Frame.newBuilder().setControl(ByteString.copyFrom(message)).build().toByteArray();
  }

  /** Returns the message in a {@link #frame}, and rejects all other kinds of frames. */
  public static byte[] message(byte[] frame) throws MalformedException {
    Frame parsed = WireMessages.parse(frame);
    if (parsed.getKindCase() != Frame.KindCase.CONTROL) {
      throw new MalformedException("a control connection received a frame meant for a process");
    }
    return parsed.getControl().toByteArray();
  }

  /** Queues replies. Each must fit into a frame. */
  public void send(List<byte[]> messages) {
    connection.send(messages.stream().map(ControlConnection::frame).toList());
  }

  /**
   * Queues a request. A connection's requests run in order and one at a time, so that it can't hold
   * up the others. When the connection ends, its waiting requests are dropped.
   *
   * @param process a method that runs an action between two messages, such as {@link Engine#post}
   * @param bytes the size of the request
   * @throws MalformedException if too many requests are waiting
   */
  public <A> void ask(Consumer<Consumer<A>> process, int bytes, Consumer<A> action)
      throws MalformedException {
    Request request =
        new Request(
            () -> process.accept(access -> handle(action, access)), ReadThrottle.weight(bytes));
    throttle.add(request.weight());
    boolean isNext;
    synchronized (waiting) {
      if (gone) {
        return;
      }
      if (throttle.isFull() && totalWaiting.get() > MAX_TOTAL_WAITING) {
        throw new MalformedException(
            "it sends requests too fast: %,d are waiting".formatted(waiting.size()));
      }
      isNext = waiting.isEmpty();
      waiting.add(request);
      totalWaiting.addAndGet(request.weight());
    }
    if (isNext) {
      request.start().run();
    }
  }

  private <A> void handle(Consumer<A> action, A access) {
    if (gone) {
      return;
    }
    try {
      action.accept(access);
    } finally {
      handled();
    }
  }

  private void handled() {
    Request request;
    Request next;
    synchronized (waiting) {
      request = waiting.poll();
      if (request == null) {
        return; // The connection has ended, so its requests have been dropped.
      }
      totalWaiting.addAndGet(-request.weight());
      next = waiting.peek();
    }
    throttle.remove(request.weight());
    if (next != null) {
      next.start().run();
    }
  }

  /** Closes this connection, and drops its waiting requests. */
  public void close() {
    forget();
    connection.close();
  }

  /** Drops the waiting requests, because the connection has ended. */
  void forget() {
    synchronized (waiting) {
      gone = true;
      waiting.forEach(request -> totalWaiting.addAndGet(-request.weight()));
      waiting.clear();
    }
  }

  /** Returns the other end's address, for log messages. */
  public String remote() {
    return connection.remote();
  }

  /** Returns the identity that the other end has proved; {@code null} if no proof is required. */
  public @Nullable Identity identity() {
    return connection.identity();
  }

  /** Answers requests. Its methods run on the network's threads, and must not block. */
  public interface Handler {

    /**
     * Handles a request. If this method throws a {@link MalformedException}, the connection is
     * closed.
     */
    void received(ControlConnection control, byte[] message) throws MalformedException;

    /** Called once, when a connection has ended. */
    default void closed(ControlConnection control) {}
  }
}
