package cutline.runtime.snapshot;

import cutline.core.SnapshotId;
import cutline.runtime.MalformedException;
import cutline.runtime.Store;
import cutline.runtime.channel.Context;
import cutline.runtime.channel.Journal;
import cutline.runtime.channel.Wire;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Messages that the process has received but the application hasn't accepted, for example because
 * they can't be decoded. Right after a restore, the messages that were in flight are undelivered,
 * too. Every snapshot records undelivered messages as in flight, so none is lost.
 */
public final class Undelivered<M> {

  public static final String REPLAY = "replay";

  /**
   * If this many messages from a peer are set aside, the process accepts no more messages from that
   * peer.
   */
  static final int MAX_PER_PEER = 1_000;

  /** Maximum length of {@link Letter#inFlight}. Older snapshots are dropped from the list. */
  private static final int MAX_IN_FLIGHT = 16;

  /**
   * A message that has been set aside.
   *
   * @param message {@code null} if the message can't be decoded
   * @param entry the message's number in the channel's log, or 0 if the message is from an earlier
   *     epoch
   * @param inFlight the newest snapshots that have recorded the message
   */
  record Letter<M>(
      @Nullable M message, SavedMessage saved, long entry, List<SnapshotId> inFlight) {}

  private final Context<?, M> context;
  private final Journal journal;
  private List<Letter<M>> letters = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  Undelivered(Context<?, M> context) {
    this.context = context;
    this.journal = context.journal();
  }

  /**
   * Sets a message aside. If {@code reason} is a {@link MalformedException}, the sender is at
   * fault; otherwise, the application is.
   */
  void add(Letter<M> letter, Exception reason) {
    letters.add(letter);
    save(letters.size(), letter);
    String from = letter.saved().getFrom();
    String sentence = "a message from %s is set aside until this process restarts".formatted(from);
    if (reason instanceof MalformedException) {
      context.warn(sentence + ": " + reason.getMessage());
    } else {
      context.afterCommit(() -> context.listener().failed(sentence, reason));
    }
    if (counts.merge(from, 1, Integer::sum) == MAX_PER_PEER) {
      context.warn(stopped(from));
    }
  }

  public int count(String peer) {
    return counts.getOrDefault(peer, 0);
  }

  public boolean isFull(String peer) {
    return count(peer) >= MAX_PER_PEER;
  }

  /**
   * Returns a sentence that names a peer whose messages the process no longer accepts, and says
   * why; {@code null} if there is no such peer.
   */
  public @Nullable String stopReason() {
    return counts.keySet().stream()
        .filter(this::isFull)
        .findFirst()
        .map(this::stopped)
        .orElse(null);
  }

  private String stopped(String peer) {
    return "%1$s accepts nothing more from %2$s until %1$s restarts, because it has set aside %3$,d messages"
        .formatted(context.name(), peer, count(peer));
  }

  private void save(int place, Letter<M> letter) {
    SavedMessage saved =
        letter.saved().toBuilder()
            .setEntry(letter.entry())
            .addAllInFlight(letter.inFlight().stream().map(Wire::id).toList())
            .build();
    journal.put(
        REPLAY + " " + Journal.padded(place, 9),
        SavedInFlight.newBuilder().addMessages(saved).build());
  }

  public void load() throws Store.StoreException {
    journal.scan(
        REPLAY,
        SavedInFlight.parser(),
        (key, all) -> {
          for (SavedMessage saved : all.getMessagesList()) {
            List<SnapshotId> inFlight = new ArrayList<>();
            for (cutline.runtime.wire.SnapshotId id : saved.getInFlightList()) {
              inFlight.add(Wire.id(id));
            }
            letters.add(
                new Letter<>(
                    null,
                    saved.toBuilder().clearEntry().clearInFlight().build(),
                    saved.getEntry(),
                    inFlight));
          }
        });
  }

  /** Tries again to deliver all messages. Called when the process has started or been restored. */
  public void deliver(Calls<?, M> calls, EventReporter<?, M> events) {
    List<Letter<M>> again = letters;
    if (again.isEmpty()) {
      return;
    }
    letters = new ArrayList<>();
    journal.deletePrefix(REPLAY);
    for (Letter<M> letter : again) {
      String from = letter.saved().getFrom();
      try {
        M message = context.codec().decodeMessage(letter.saved().getMessage().toByteArray());
        Exception failure = calls.deliver(from, message);
        if (failure != null) {
          add(new Letter<>(message, letter.saved(), letter.entry(), letter.inFlight()), failure);
        } else if (letter.entry() > 0) {
          events.received(from, letter.entry(), message, letter.inFlight());
        }
      } catch (MalformedException e) {
        add(letter, e);
      }
    }
  }

  public void record(SnapshotId id, Recorder<?, M> recorder) {
    for (int place = 1; place <= letters.size(); place++) {
      Letter<M> letter = letters.get(place - 1);
      letter.inFlight().add(id);
      if (letter.inFlight().size() > MAX_IN_FLIGHT) {
        letter.inFlight().removeFirst();
      }
      save(place, letter);
      recorder.record(id, letter.message(), letter.saved());
    }
  }
}
