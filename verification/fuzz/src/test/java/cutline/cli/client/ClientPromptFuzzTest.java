package cutline.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.member.MemberEnvironment;
import cutline.core.ChannelOrder;
import cutline.fuzz.Texts;
import cutline.operations.log.MemberEventWriter;
import cutline.operations.member.ClientLog;
import cutline.operations.member.StoreLocation;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.time.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.provider.MethodSource;

class ClientPromptFuzzTest implements ClientIo {

  private static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 100, 1);

  private final Queue<String> typed = new ArrayDeque<>();
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private Client process;
  private ClientPrompt prompt;

  @BeforeEach
  void start() throws Exception {
    BankDefinition bank =
        BankDefinition.ofClients(
            List.of(new Member("1", "memory", 9_101), new Member("2", "memory", 9_102)),
            List.of(1_000L, 1_000L),
            TRAFFIC);
    ClientLog log =
        new ClientLog(
            "1",
            new StoreLocation("its memory", "start them again"),
            _ -> {},
            true,
            (_, _) -> {},
            MemberEventWriter.NONE);
    MemoryNetwork network = new MemoryNetwork();
    process =
        new Client(
            "1",
            bank,
            new MemberEnvironment(
                _ -> network.transport("1"),
                ChannelOrder.FIFO,
                new MemoryStore(),
                Ticker.system(),
                Clock.systemUTC(),
                executor,
                () -> 1,
                log,
                true,
                false));
    network.listen("1", process.start());
    prompt = new ClientPrompt(process, Duration.ofMillis(1), SnapshotArchiver.NONE, this);
  }

  @AfterEach
  void stop() {
    process.close();
    executor.shutdownNow();
  }

  static Stream<byte[]> lines() {
    return Stream.of(
            "balance",
            "snapshot --json",
            "transfer 2 $1,000",
            "transfer 2 99999999999999999999",
            "delay 0s..2s",
            "frobnicate\u0007\u2028",
            "quit",
            "# nothing")
        .map(text -> text.getBytes(UTF_8));
  }

  @MethodSource("lines")
  @FuzzTest
  void anyLineIsAnswered(byte[] bytes) throws Exception {
    // The fuzzed line may have resumed automatic transfers, so pause them again.
    typed.addAll(List.of(new String(bytes, UTF_8), "pause"));
    prompt.run();
    typed.clear();
  }

  @Override
  public boolean isInteractive() {
    return false;
  }

  @Override
  public @Nullable String readLine() {
    return typed.poll();
  }

  @Override
  public void result(String lines) {
    lines.lines().forEach(Texts::requireLine);
  }

  @Override
  public void log(String line) {
    Texts.requireLine(line);
  }

  @Override
  public void close() {}
}
