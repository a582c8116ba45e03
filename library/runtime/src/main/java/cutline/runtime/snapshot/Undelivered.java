package cutline.runtime.snapshot;

import cutline.core.SnapshotId;
import cutline.runtime.Arrival;
import cutline.runtime.MalformedException;
import cutline.runtime.RefusedException;
import cutline.runtime.RefusedException.Kind;
import cutline.runtime.SetAsideMessage;
import cutline.runtime.Store;
import cutline.runtime.Untrusted;
import cutline.runtime.Warning;
import cutline.runtime.channel.Context;
import cutline.runtime.channel.Journal;
import cutline.runtime.channel.Wire;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
  public static final int MAX_PER_PEER = 1_000;

  /** Maximum length of {@link Arrival#inFlight}. Older snapshots are dropped from the list. */
  private static final int MAX_IN_FLIGHT = 16;

  private record Held<M>(long place, Arrival<M> arrival, String reason) {}

  private final Context<?, M> context;
  private final Journal journal;
  private final Calls<?, M> calls;
  private final EventReporter<?, M> events;

  /** The messages found in the store, until {@link #deliver} has tried to deliver them. */
  private final List<Arrival<M>> loaded = new ArrayList<>();

  /** The messages that are set aside, by id and oldest first. */
  private final Map<String, Held<M>> held = new LinkedHashMap<>();

  private long lastPlace;
  private final Map<String, Integer> counts = new TreeMap<>();

  Undelivered(Context<?, M> context, Calls<?, M> calls, EventReporter<?, M> events) {
    this.calls = calls;
    this.events = events;
    this.context = context;
    this.journal = context.journal();
  }

  /**
   * Sets a message aside. If {@code reason} is a {@link MalformedException}, the sender is at
   * fault; otherwise, the application is.
   */
  void add(Arrival<M> arrival, Exception reason) {
    long place = ++lastPlace;
    held.put(events.incarnation() + "." + place, new Held<>(place, arrival, text(reason)));
    save(place, arrival);
    String from = arrival.from();
    String sentence = "a message from %s is set aside".formatted(from);
    if (reason instanceof MalformedException) {
      context.warn(new Warning(Warning.Kind.SET_ASIDE, sentence + ": " + reason.getMessage()));
    } else {
      context.afterCommit(() -> context.listener().failed(sentence, reason));
    }
    if (counts.merge(from, 1, Integer::sum) == MAX_PER_PEER) {
      context.warn(new Warning(Warning.Kind.SET_ASIDE, stopped(from)));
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
    return "%1$s accepts nothing more from %2$s, because it has set aside %3$,d messages"
        .formatted(context.name(), peer, count(peer));
  }

  private void save(long place, Arrival<M> arrival) {
    SavedMessage saved =
        SavedMessage.newBuilder()
            .setFrom(arrival.from())
            .setMessage(arrival.bytes())
            .setEntry(arrival.entry())
            .addAllInFlight(arrival.inFlight().stream().map(Wire::id).toList())
            .build();
    journal.put(key(place), SavedInFlight.newBuilder().addMessages(saved).build());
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
            loaded.add(
                new Arrival<>(
                    saved.getFrom(),
                    saved.getEntry(),
                    List.of(),
                    saved.getMessage(),
                    null,
                    inFlight));
          }
        });
  }

  /** Tries again to deliver all messages. Called when the process has started or been restored. */
  public void deliver() {
    if (!loaded.isEmpty()) {
      journal.deletePrefix(REPLAY);
    }
    for (Arrival<M> arrival : loaded) {
      Arrival<M> decoded = decoded(arrival);
      Exception failure = deliver(decoded);
      if (failure != null) {
        add(decoded, failure);
      }
    }
    loaded.clear();
  }

  private @Nullable Exception deliver(Arrival<M> arrival) {
    Exception failure = calls.deliver(arrival);
    if (failure == null && arrival.entry() > 0) {
      events.received(arrival);
    }
    return failure;
  }

  public List<SetAsideMessage<M>> list() {
    List<SetAsideMessage<M>> all = new ArrayList<>();
    held.forEach((id, each) ->
        all.add(
            new SetAsideMessage<>(
                id, each.arrival().from(), decoded(each.arrival()).message(), each.reason())));
    return all;
  }

  /** Decodes the message anew, because the application may have changed the earlier object. */
  private Arrival<M> decoded(Arrival<M> arrival) {
    Arrival<M> copy =
        Arrival.decode(
            arrival.from(), arrival.entry(), List.of(), arrival.bytes(), context.codec());
    copy.inFlight().addAll(arrival.inFlight());
    return copy;
  }

  /** Delivers a message that is set aside, and returns its sender. */
  public String retry(String id) {
    Held<M> found = find(id);
    Exception failure = deliver(decoded(found.arrival()));
    if (failure != null) {
      String reason = text(failure);
      held.put(id, new Held<>(found.place(), found.arrival(), reason));
      throw new RefusedException(
          Kind.FAILED, "message %s stays set aside: %s".formatted(id, reason));
    }
    return drop(id);
  }

  /** Deletes a message that is set aside, and returns its sender. */
  public String drop(String id) {
    Held<M> found = find(id);
    held.remove(id);
    journal.delete(key(found.place()));
    String from = found.arrival().from();
    counts.merge(from, -1, Integer::sum);
    return from;
  }

  private Held<M> find(String id) {
    Held<M> found = held.get(id);
    if (found == null) {
      throw new RefusedException(
          Kind.NOT_FOUND, "no message with the id %s is set aside".formatted(id));
    }
    return found;
  }

  private static String text(Exception reason) {
    return Untrusted.line(
        reason instanceof MalformedException ? "" + reason.getMessage() : reason.toString());
  }

  private static String key(long place) {
    return REPLAY + " " + Journal.padded(place, 19);
  }

  public void record(SnapshotId id, Recorder<?, M> recorder) {
    for (Held<M> each : held.values()) {
      Arrival<M> arrival = each.arrival();
      arrival.inFlight().add(id);
      if (arrival.inFlight().size() > MAX_IN_FLIGHT) {
        arrival.inFlight().removeFirst();
      }
      save(each.place(), arrival);
      recorder.record(id, arrival);
    }
  }
}
