package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.Request;
import cutline.cli.command.DependencyLog;
import cutline.cli.testing.SocketBank;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class HostileConnectionsTest {

  private static final int CONNECTIONS = 2_000;
  private static final int AT_ONCE = 50;

  private final Random random = new Random(13);
  private final Queue<String> logged = new ConcurrentLinkedQueue<>();

  @Test
  void hostileConnectionsDoNotDisturbTheBank() throws Exception {
    DependencyLog.to(logged::add);
    try (SocketBank branches = SocketBank.forAnybody(3);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      BankDefinition bank = branches.of(3_000);
      branches.takeExact(bank, 1);
      Callable<Integer> run =
          () -> {
            int taken = 0;
            while (!Thread.currentThread().isInterrupted()) {
              taken += branches.takeExact(bank, 1).size();
            }
            return taken;
          };
      List<byte[]> messages = messages(bank);
      Future<Integer> controllerRun = threads.submit(run);
      for (int batch = 0; batch < CONNECTIONS / AT_ONCE; batch++) {
        attack(branches.address("B" + batch % 3), messages);
      }
      List<BankSnapshot> after = branches.takeExact(bank, 10);
      assertThat(controllerRun.isDone()).as("the snapshots meanwhile").isFalse();
      controllerRun.cancel(true);
      assertThat(after).hasSize(10);
      assertThat(branches.halted).isEmpty();
      assertThat(logged).isNotEmpty().noneMatch(line -> line.contains("bug"));
    }
  }

  private void attack(InetSocketAddress branch, List<byte[]> messages) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      Socket socket = new Socket();
      socket.connect(branch);
      sockets.add(socket);
      try {
        socket.getOutputStream().write(messages.get(i % messages.size()));
      } catch (IOException e) {
        // The branch may close the connection before everything is written.
      }
    }
    for (Socket socket : sockets) {
      if (random.nextBoolean()) {
        socket.setSoLinger(true, 0);
      }
      socket.close();
    }
  }

  private List<byte[]> messages(BankDefinition bank) throws IOException {
    Hello hello =
        Hello.newBuilder()
            .setSystem(bank.id())
            .setFrom("B0")
            .setTo("B1")
            .setIncarnation(1)
            .setNonce(99)
            .build();
    Frame.Builder frame = Frame.newBuilder();
    byte[] noise = new byte[2_000];
    random.nextBytes(noise);
    return List.of(
        "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
        new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1},
        new byte[0],
        noise,
        greeted(),
        greeted(noise),
        new byte[] {'C', 'U', 'T', 'L', 1},
        greeted((byte) 0),
        greeted((byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 7),
        greeted((byte) 0xFF, (byte) 0xFF, (byte) 3, (byte) 8, (byte) 8, (byte) 8),
        greeted((byte) 2, (byte) 8),
        greeted(frame.setRefusal(Refusal.newBuilder().setCode(Refusal.Code.FENCED))),
        greeted(frame.setEntry(Entry.newBuilder().setNumber(1))),
        greeted(frame.setHello(hello)),
        greeted(frame.setHello(hello.toBuilder().setSystem("another"))),
        greeted(frame.setHello(hello.toBuilder().setFrom("X"))),
        greeted(frame.setHello(hello.toBuilder().setFrom("B2").setTo("B0"))),
        greeted(frame.setHello(hello.toBuilder().setFrom("\u001b[2J\n".repeat(5_000)))),
        greeted(frame.setControl(ByteString.copyFrom(noise))),
        greeted(frame.setControl(Request.getDefaultInstance().toByteString())),
        greeted(frame.setControl(initBranch(bank))),
        greeted(frame.setControl(initSnapshot("x".repeat(64_000)))),
        greeted(frame.setControl(initSnapshot("hostile"))));
  }

  private static ByteString initBranch(BankDefinition bank) {
    BankDefinition other = BankDefinition.ofBranches(9, bank.members(), bank.traffic());
    return Request.newBuilder()
        .setInitBranch(InitBranch.newBuilder().setBank(other.id()).setYou("B0").setTotal(9))
        .build()
        .toByteString();
  }

  private static ByteString initSnapshot(String request) {
    return Request.newBuilder()
        .setInitSnapshot(
            InitSnapshot.newBuilder().setRequest(request).setTimeoutNanos(1_000_000_000))
        .build()
        .toByteString();
  }

  private static byte[] greeted(Frame.Builder frame) throws IOException {
    byte[] body = frame.build().toByteArray();
    ByteArrayOutputStream framed = new ByteArrayOutputStream();
    int length = body.length;
    for (; length > 0x7F; length >>>= 7) {
      framed.write((length & 0x7F) | 0x80);
    }
    framed.write(length);
    framed.write(body);
    return greeted(framed.toByteArray());
  }

  private static byte[] greeted(byte... bytes) throws IOException {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    stream.write(new byte[] {'C', 'U', 'T', 'L', 4});
    stream.write(bytes);
    return stream.toByteArray();
  }
}
