package cutline.bank;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.node.ControlConnection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

public final class RawConnection implements Transport.Dialer, Transport.Receiver, AutoCloseable {

  private final CompletableFuture<Connection> connected = new CompletableFuture<>();
  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Connection connection;

  public RawConnection(Transport transport, String branch) {
    transport.dial(branch, this);
    connection = connected.orTimeout(MemoryBank.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  public RawConnection send(Request request) {
    return send(request.toByteArray());
  }

  public RawConnection send(byte[] message) {
    return sendFrame(ControlConnection.frame(message));
  }

  public RawConnection sendFrame(byte[] frame) {
    connection.send(List.of(frame));
    return this;
  }

  public Reply next() {
    try {
      Reply reply = replies.poll(MemoryBank.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      assertThat(reply).as("a reply").isNotNull();
      return reply == null ? Reply.getDefaultInstance() : reply;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public Reply ask(Request request) {
    return send(request).next();
  }

  public void assertDisconnected() {
    try {
      assertThat(closed.await(MemoryBank.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    assertThat(replies).isEmpty();
  }

  @Override
  public Transport.Receiver connected(Connection made) {
    connected.complete(made);
    return this;
  }

  @Override
  public void failed(DialFailure failure) {
    connected.completeExceptionally(new AssertionError(failure));
  }

  @Override
  public void received(byte[] frame) throws MalformedException {
    replies.add(BankReplies.parse(ControlConnection.message(frame)));
  }

  @Override
  public void closed() {
    closed.countDown();
  }

  @Override
  public void close() {
    connection.close();
  }
}
