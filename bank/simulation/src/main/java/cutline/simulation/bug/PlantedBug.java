package cutline.simulation.bug;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import cutline.core.Effects;
import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.RestoreAbort;
import cutline.simulation.BugInjector;
import cutline.simulation.ForwardingEffects;
import cutline.simulation.TracedTransfer;
import cutline.simulation.plan.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Plants one {@link Bug} in a simulated world, by tampering with its effects, stores or frames. */
final class PlantedBug implements BugInjector {

  private static final int KEPT_CUTS = 16;

  private final Bug bug;

  /** The original {@link Effects} of each process, by process number. */
  private final Map<Integer, Effects<ArrivedMessage<TracedTransfer>>> effects = new HashMap<>();

  PlantedBug(Bug bug) {
    this.bug = bug;
  }

  @Override
  public Effects<ArrivedMessage<TracedTransfer>> effects(
      Site site, Effects<ArrivedMessage<TracedTransfer>> real) {
    effects.put(site.process(), real);
    return switch (bug) {
      case OUTBOX_COUNTED -> outboxCounted(site, real);
      case BLOCKED_OVERTAKEN -> overtaking(site, real);
      default -> EffectsBugs.plant(bug, site.name(), real, site::undecided);
    };
  }

  private static Effects<ArrivedMessage<TracedTransfer>> overtaking(
      Site site, Effects<ArrivedMessage<TracedTransfer>> real) {
    return new ForwardingEffects<>(real) {
      @Override
      public void deliver(int from, ArrivedMessage<TracedTransfer> arrival) {
        TracedTransfer message = Objects.requireNonNull(arrival.message());
        if (site.isBlocked(arrival.from()) && message.manner() == Operation.Manner.PLAIN) {
          site.deliver(from, arrival.bytes().toByteArray());
        } else {
          real.deliver(from, arrival);
        }
      }
    };
  }

  private static Effects<ArrivedMessage<TracedTransfer>> outboxCounted(
      Site site, Effects<ArrivedMessage<TracedTransfer>> real) {
    return new ForwardingEffects<>(real) {
      @Override
      public void recordState(SnapshotId id) {
        real.recordState(id);
        for (int from = 0; from < site.processes(); from++) {
          if (from != site.process()) {
            for (ArrivedMessage<TracedTransfer> message : site.outboxOf(from)) {
              real.recordMessage(id, from, message);
            }
          }
        }
      }

      @Override
      public void recordMessage(SnapshotId id, int from, ArrivedMessage<TracedTransfer> message) {}
    };
  }

  @Override
  public Store store(Site site, Store real) {
    return switch (bug) {
      case EMIT_BEFORE_COMMIT -> new LateStore(real);
      case RECORDING_NOT_DURABLE ->
          new ForgetfulStore(real, (key, value) -> value != null && key.matches("part .* \\d+"));
      case RESTORE_ERASES_UNDECIDED ->
          new ForgetfulStore(real, (key, _) -> key.endsWith(" undecided"));
      case FAILURES_PUSH_OUT_CUTS -> lastCutsOnly(real);
      case OUTBOX_NEVER_TRUNCATED ->
          new ForgetfulStore(
              real,
              (key, value) ->
                  value == null
                      && key.startsWith(StoreKey.OUTBOX.key())
                      && !key.equals(StoreKey.OUTBOX.key()));
      case REPLAY_NOT_FORGOTTEN ->
          new ForgetfulStore(
              real, (key, value) -> value == null && key.equals(StoreKey.REPLAY.key()));
      case MOVED_STORE_SKIPS_PEERS ->
          new ForwardingStore(real) {
            @Override
            public boolean isAtRecordedLocation() {
              return true;
            }
          };
      case ALONE_COUNTS_AS_VERIFIED ->
          new ForwardingStore(real) {
            @Override
            public boolean forgetLocation() {
              return false;
            }
          };
      case ID_REUSED ->
          new ForwardingStore(real) {
            @Override
            public void scan(
                String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
                throws StoreException {
              real.scan(
                  prefix,
                  from,
                  limit,
                  (key, value) ->
                      visitor.accept(
                          key, key.equals(StoreKey.PROCESS.key()) ? withoutIds(value) : value));
            }
          };
      default -> real;
    };
  }

  private static Store lastCutsOnly(Store real) {
    return new ForwardingStore(real) {
      @Override
      public void commit(Batch batch) throws StoreException {
        real.commit(batch);
        List<String> cuts = new ArrayList<>();
        real.scan(StoreKey.CUT.key(), (key, _) -> cuts.add(key));
        if (cuts.size() > KEPT_CUTS) {
          Batch oldest = new Batch();
          cuts.subList(0, cuts.size() - KEPT_CUTS).forEach(oldest::delete);
          real.commit(oldest);
        }
      }
    };
  }

  /** Removes the incarnation and the last snapshot's number from a {@code SavedProcess}. */
  private static byte[] withoutIds(byte[] saved) {
    try {
      return UnknownFieldSet.parseFrom(saved).toBuilder()
          .clearField(1)
          .clearField(2)
          .build()
          .toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("a saved process cannot be parsed", e);
    }
  }

  @Override
  public long nonce(Site site, long drawn) {
    return bug == Bug.ID_REUSED ? site.process() : drawn;
  }

  /** The runtime refuses to cut keyed state twice, which would stop these bugs before any harm. */
  @Override
  public boolean allowsKeyedState() {
    return bug != Bug.RECORDS_AGAIN
        && bug != Bug.DUPLICATE_MARKER_RECORDS_AGAIN
        && bug != Bug.ID_REUSED;
  }

  @Override
  public boolean keepsTornWrites() {
    return bug == Bug.BALANCE_APART_FROM_CURSOR;
  }

  @Override
  public List<byte[]> outgoingFrames(int from, int to, List<byte[]> frames) {
    return switch (bug) {
      case MARKER_OVERTAKES_MONEY -> swapped(frames, Entry.ContentCase.MARKER);
      case FIFO_BROKEN -> swapped(frames, Entry.ContentCase.MESSAGE);
      case START_NOT_CHECKED -> frames.stream().map(PlantedBug::withoutKnownStart).toList();
      default -> frames;
    };
  }

  private static byte[] withoutKnownStart(byte[] bytes) {
    Frame.Builder frame = parse(bytes).toBuilder();
    if (frame.hasHello()) {
      frame.getHelloBuilder().getKnownBuilder().clear();
    }
    return frame.build().toByteArray();
  }

  /**
   * Swaps each application message with the next entry if that entry is of the kind {@code
   * follower}.
   */
  private static List<byte[]> swapped(List<byte[]> frames, Entry.ContentCase follower) {
    List<byte[]> leaving = new ArrayList<>(frames);
    for (int at = 0; at + 1 < leaving.size(); at++) {
      Entry first = entry(leaving.get(at));
      Entry second = entry(leaving.get(at + 1));
      if (first.getContentCase() == Entry.ContentCase.MESSAGE
          && second.getContentCase() == follower) {
        leaving.set(at, frame(second, first.getNumber()));
        leaving.set(++at, frame(first, second.getNumber()));
      }
    }
    return leaving;
  }

  @Override
  public byte[] incomingFrame(Site site, int from, byte[] frame, boolean isDuplicate)
      throws MalformedException {
    Entry entry = entry(frame);
    switch (bug) {
      case DUPLICATE_MARKER_RECORDS_AGAIN -> {
        if (isDuplicate && entry.hasMarker()) {
          var wired = entry.getMarker().getSnapshot();
          SnapshotId id =
              new SnapshotId(wired.getInitiator(), wired.getIncarnation(), wired.getNumber());
          site.post(_ -> recordAgain(site, id));
        }
      }
      case FULL_CHANNEL_STOPS_RECEIVING -> {
        if (entry.hasMessage() && site.hasFullChannel()) {
          throw new MalformedException("a channel has no room for an answer");
        }
      }
      case NO_DEDUPLICATION -> {
        if (isDuplicate && entry.getContentCase() == Entry.ContentCase.MESSAGE) {
          site.post(_ -> site.deliver(from, entry.getMessage().toByteArray()));
        }
      }
      case ABORT_FORGOTTEN -> {
        if (site.process() == site.processes() - 1
            && entry.hasDecision()
            && entry.getDecision().getStatus() != Decision.Status.COMPLETE) {
          Entry other =
              Entry.newBuilder().setRestoreAbort(RestoreAbort.getDefaultInstance()).build();
          return frame(other, entry.getNumber());
        }
      }
      default -> {}
    }
    return frame;
  }

  private void recordAgain(Site site, SnapshotId id) {
    Effects<ArrivedMessage<TracedTransfer>> real = effects.get(site.process());
    if (real != null && site.undecided().contains(id)) {
      real.recordState(id);
    }
  }

  private static Entry entry(byte[] frame) {
    return parse(frame).getEntry();
  }

  private static Frame parse(byte[] frame) {
    try {
      return Frame.parseFrom(frame);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("a frame cannot be parsed", e);
    }
  }

  private static byte[] frame(Entry entry, long number) {
    return Frame.newBuilder().setEntry(entry.toBuilder().setNumber(number)).build().toByteArray();
  }
}
