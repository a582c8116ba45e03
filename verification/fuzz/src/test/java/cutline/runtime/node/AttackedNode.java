package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.Bank;
import cutline.bank.domain.BankApplication;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankCodec;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.fuzz.Texts;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Branch B of a bank with three branches. Its peer A can send arbitrary frames, and C never runs.
 */
final class AttackedNode implements NodeListener<BranchState, Transfer>, Connection {

  static final String SYSTEM = "bank";

  private static final long SHARE = 1_000;
  private static final List<String> NAMES = List.of("A", "B", "C");
  private static final TrafficSettings NO_TRAFFIC =
      TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 100, 1);

  final BankApplication branch;
  final Engine<BranchState, Transfer> engine;

  private final Endpoint endpoint;
  private Transport.@Nullable Receiver receiver;
  private long now;

  AttackedNode(Store store) throws Store.StoreException {
    LinkedHashMap<String, Long> balances = new LinkedHashMap<>();
    NAMES.forEach(name -> balances.put(name, SHARE));
    Bank bank = new Bank(Bank.Mode.CONTROLLER, balances);
    branch =
        new BankApplication("B", bank, NO_TRAFFIC, new Random(1), null, false, ChannelOrder.FIFO);
    NodeConfig config =
        NodeConfig.of(SYSTEM, "B", Topology.complete(NAMES, ChannelOrder.FIFO), () -> 7);
    engine =
        new Engine<>(
            config.with(Probes.SKIPPED),
            branch,
            new BankCodec(bank.total()),
            store,
            (_, _) -> {},
            this,
            now);
    endpoint = Endpoint.of(engine);
    step();
  }

  /** Receives a frame from A. If the last connection has ended, A connects again first. */
  void receive(byte[] frame) {
    Transport.Receiver here = receiver == null ? endpoint.accepted(this) : receiver;
    receiver = here;
    try {
      here.received(frame);
      here.batchEnd();
    } catch (MalformedException e) {
      Texts.requireLine(e);
      here.batchEnd();
      close();
    }
    step();
  }

  void pay(long amount) {
    engine.post(access -> assertThat(branch.transfer("A", amount, access)).isNotNull());
    step();
  }

  void initiate(String request) {
    engine.post(access -> assertThat(access.initiate(request, Duration.ofSeconds(1))).isNotNull());
    step();
  }

  void advance(Duration time) {
    now += time.toNanos();
    step();
  }

  private void step() {
    engine.step(now);
    engine.step(now);
  }

  @Override
  public void warning(Warning warning) {
    Texts.requireLine(warning.sentence());
  }

  @Override
  public void halted(HaltCause cause, String reason) {
    throw new AssertionError("no peer can stop a process, but " + reason);
  }

  @Override
  public void send(List<byte[]> frames) {
    for (byte[] frame : frames) {
      assertThat(frame.length).isBetween(1, MAX_FRAME);
    }
  }

  @Override
  public void close() {
    Transport.Receiver ended = receiver;
    receiver = null;
    if (ended != null) {
      ended.closed();
    }
  }

  @Override
  public void limitUnread(int bytes) {}

  @Override
  public void pauseReading() {}

  @Override
  public void resumeReading() {}

  @Override
  public String remote() {
    return "the peer's address";
  }
}
