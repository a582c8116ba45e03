package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.ConnectionLimits;
import cutline.netty.Rejection;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiverFaultTest {

  private volatile boolean failsToAccept;
  private EchoServer echo;

  /**
   * Receives the name of one of its methods in a frame, and then throws an exception in that
   * method.
   */
  private static final class FailsOnCommand extends EchoServer.Echo {

    private String command = "";

    FailsOnCommand(Connection connection) {
      super(connection);
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      super.received(frame);
      command = new String(frame, StandardCharsets.UTF_8);
      if (command.equals("malformed")) {
        throw new MalformedException("invalid on purpose");
      }
      failIn("received");
    }

    @Override
    public void batchEnd() {
      super.batchEnd();
      failIn("batchEnd");
    }

    @Override
    public void closed() {
      super.closed();
      failIn("closed");
    }

    private void failIn(String call) {
      if (command.equals(call)) {
        throw new IllegalStateException(call);
      }
    }
  }

  private End accept(Connection connection) {
    if (failsToAccept) {
      throw new IllegalStateException("cannot accept");
    }
    return new FailsOnCommand(connection);
  }

  @BeforeEach
  void listen() throws IOException {
    echo = new EchoServer(ConnectionLimits.DEFAULT, this::accept);
  }

  @AfterEach
  void theGoodConnectionStillWorks() {
    echo.assertGoodConnectionWorks();
    echo.close();
  }

  @Test
  void aMalformedFrameIsThePeersFault() {
    End end = echo.dial();
    end.send("fine", "malformed", "fine");
    end.awaitClosed();
    echo.assertRejected(Rejection.FRAME, "invalid on purpose");
    assertThat(echo.other().received()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"received", "batchEnd"})
  void anyOtherExceptionIsOurFault(String call) {
    End end = echo.dial();
    end.send(call);
    end.awaitClosed();
    assertOurFault(call);
  }

  @Test
  void aFailureWhileClosingIsLogged() {
    End end = echo.dial();
    end.send("closed");
    end.take();
    end.connection().close();
    assertOurFault("closed");
  }

  @Test
  void aFailureToAcceptEndsTheConnection() throws IOException {
    failsToAccept = true;
    try (RawPeer peer = new RawPeer(echo.address())) {
      peer.write("CUTL\u0004\u0002hi".getBytes(StandardCharsets.US_ASCII));
      peer.awaitClosed();
    }
    assertOurFault("cannot accept");
  }

  @Test
  void aFailureToConnectEndsTheConnection() {
    Dial dial =
        new Dial(_ -> {
          throw new IllegalStateException("changed my mind");
        });
    echo.network().dial(echo.address(), dial);
    assertOurFault("changed my mind");
    await().atMost(End.TIMEOUT).until(() -> echo.server().connections() == 1);
    assertThat(dial.answers()).isZero();
  }

  private void assertOurFault(String message) {
    await().atMost(End.TIMEOUT).until(() -> !echo.log().bugs().isEmpty());
    assertThat(echo.log().bugs())
        .singleElement()
        .satisfies(bug -> assertThat(bug).hasStackTraceContaining(message));
    for (Rejection reason : Rejection.values()) {
      assertThat(echo.server().rejected(reason)).as(reason.name()).isZero();
    }
  }
}
