package cutline.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.EngineApplication;
import cutline.runtime.NodeConfig;
import cutline.runtime.Sender;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeDriver;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.time.Ticker;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotsRecoverTest {

  private static final class Counter implements EngineApplication<Long, Long> {
    private long count;

    @Override
    public void deliver(String from, Long message, Sender<Long> sender) {
      count += message;
    }

    @Override
    public Long capture() {
      return count;
    }

    @Override
    public void restore(Long state) {
      count = state;
    }
  }

  private static final class Longs implements MessageCodec<Long, Long> {

    @Override
    public byte[] encodeMessage(Long message) {
      return BigInteger.valueOf(message).toByteArray();
    }

    @Override
    public Long decodeMessage(byte[] bytes) {
      return new BigInteger(bytes).longValueExact();
    }

    @Override
    public byte[] encodeState(Long state) {
      return encodeMessage(state);
    }

    @Override
    public Long decodeState(byte[] bytes) {
      return decodeMessage(bytes);
    }
  }

  private static final Topology PAIR = Topology.complete(List.of("A", "B"), ChannelOrder.FIFO);

  @TempDir private Path directory;
  private String id = "";

  @BeforeEach
  void leave() throws Exception {
    CompletableFuture<SnapshotId> taken = new CompletableFuture<>();
    MemoryNetwork network = new MemoryNetwork();
    List<NodeDriver> drivers = new ArrayList<>();
    List<RocksDbStore> stores = new ArrayList<>();
    List<Engine<Long, Long>> engines = new ArrayList<>();
    for (String name : PAIR.names()) {
      stores.add(RocksDbStore.open(directory.resolve(name), _ -> {}));
      engines.add(
          new Engine<>(
              NodeConfig.of("bank", name, PAIR),
              new Counter(),
              new Longs(),
              stores.getLast(),
              network.transport(name),
              new NodeListener<>() {
                @Override
                public void decided(String request, DecidedSnapshot<Long, Long> decided) {
                  taken.complete(Objects.requireNonNull(decided.snapshot().id()));
                }
              },
              0));
      network.listen(name, Endpoint.of(engines.getLast()));
      drivers.add(new NodeDriver(name, engines.getLast(), Ticker.system()));
    }
    engines.getFirst().post(access -> access.initiate("one", Duration.ofMinutes(1)));
    id = taken.get(1, TimeUnit.MINUTES).toString();
    // Wait until B knows that the snapshot is complete. Otherwise, B couldn't restore the snapshot.
    CompletableFuture<?> heard = new CompletableFuture<>();
    while (!heard.isDone()) {
      engines
          .getLast()
          .call(
              Need.NOTHING,
              access -> access.openSnapshots().isEmpty() && access.part(taken.join()).isPresent())
          .thenAccept(isOver -> {
            if (isOver) {
              heard.complete(null);
            }
          })
          .get(1, TimeUnit.MINUTES);
    }
    drivers.forEach(NodeDriver::close);
    stores.forEach(RocksDbStore::close);
  }

  private CommandResult recover(String snapshot, String... names) {
    List<String> words = new ArrayList<>(List.of("snapshot", "recover", snapshot));
    for (String name : names) {
      words.add(directory.resolve(name).toString());
    }
    return CommandResult.run(words.toArray(String[]::new));
  }

  private long epoch(String name) throws Exception {
    try (RocksDbStore store = RocksDbStore.open(directory.resolve(name), _ -> {})) {
      return StoredProcess.read(store).epoch();
    }
  }

  @Test
  void restoresAllMembers() throws Exception {
    CommandResult result = recover(id, "A", "B");
    assertThat(result.err()).isEmpty();
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.out()).contains("Restored snapshot " + id + ": start all members as usual.");
    assertThat(epoch("A")).isOne();
    assertThat(epoch("B")).isOne();
    assertThat(recover(id, "B", "A").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(epoch("A")).isEqualTo(2);
  }

  private void refuses(String reason, CommandResult result) throws Exception {
    assertThat(result.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(result.err()).contains(reason).hasLineCount(1);
    assertThat(epoch("A")).isZero();
    assertThat(epoch("B")).isZero();
  }

  @Test
  void refusesInvalidDirectoriesWithoutChangingAnything() throws Exception {
    refuses("also name the directory of B", recover(id, "A"));
    refuses("is already in use", recover(id, "A", "B", "A"));
    refuses("no such directory", recover(id, "A", "C"));
    refuses("A can't restore snapshot A.1.9", recover("A.1.9", "A", "B"));
    try (RocksDbStore _ = RocksDbStore.open(directory.resolve("B"), _ -> {})) {
      assertThat(recover(id, "A", "B").err()).contains("is already in use").hasLineCount(1);
    }
  }

  @Test
  void refusesDirectoriesOfTwoBanksWithTheSameId(@TempDir Path second) throws Exception {
    Path first = directory;
    directory = second;
    leave();
    CommandResult result =
        CommandResult.run(
            "snapshot", "recover", id, "" + first.resolve("A"), "" + second.resolve("B"));
    assertThat(result.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(result.err()).contains("belongs to a different bank");
  }
}
