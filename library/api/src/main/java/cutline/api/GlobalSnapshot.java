package cutline.api;

import cutline.api.internal.SnapshotContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A consistent snapshot of a whole system: the state, keyed state and timers of every process, the
 * messages in flight, and the unanswered requests. A snapshot is immutable. To start a new system
 * from it, {@link #save} it and pass the file to {@link NodeBuilder#startFrom}.
 *
 * <p>A new system also needs the <i>journal</i>: the replies that the nodes keep, and their
 * {@linkplain Node#forgottenRequests forgotten requests}. That may be much larger than the heap, so
 * it stays in the nodes, or in the file that the snapshot was loaded from. {@link #save} and {@link
 * #without} read it from there, so call them while the nodes are running, or the file is unchanged.
 *
 * @param <S> the type of the application's state
 * @param <M> the type of the application's messages
 */
public sealed interface GlobalSnapshot<S, M> permits SnapshotContent {

  /** A message that had been sent, but not delivered yet, when the snapshot was taken. */
  record InFlight<M>(String from, String to, M message) {}

  /**
   * Returns the id that {@link Node#restore} needs, such as {@code 5f3a9c01-Basel.1.28}. Its first
   * part is random, so that it never names a snapshot of another system.
   */
  String id();

  /** Returns the state of each process, by name. */
  SortedMap<String, S> states();

  /**
   * Returns the messages in flight, sorted by sender and receiver, and then in order of arrival.
   * They include the answers of services that the application has not accepted yet.
   */
  List<InFlight<M>> inFlight();

  /**
   * Returns the clients' requests that have no reply, and the requests to services that have no
   * answer, sorted by node and then oldest first.
   *
   * @throws IllegalArgumentException if the codec can't decode one
   */
  List<Request<M>> unanswered();

  /**
   * Returns a copy of one of a process's maps, which is empty if the process never used the name.
   *
   * @throws IllegalArgumentException if there is no such process, or a value isn't of this type
   */
  <V> SortedMap<String, V> keyedState(String process, String name, Class<V> type);

  /**
   * Returns the names of a process's maps, except those that are empty.
   *
   * @throws IllegalArgumentException if there is no such process
   */
  SortedSet<String> keyedStateNames(String process);

  /**
   * Returns a copy of a process's timers: for each key, when the timer is due.
   *
   * @throws IllegalArgumentException if there is no such process
   */
  SortedMap<String, Instant> timers(String process);

  /**
   * Returns a snapshot in which one of a process's maps is replaced with these values. If the
   * process isn't in this snapshot, it joins with this map and the application's initial state. If
   * messages to the process are in flight, it must keep all its keys, or {@link #save} fails.
   *
   * @throws IllegalArgumentException if the name, a key or a value isn't allowed in keyed state
   */
  <V> GlobalSnapshot<S, M> withKeyedState(
      String process, String name, Class<V> type, Map<String, V> values);

  /**
   * Returns a snapshot in which all of a process's timers are replaced with these. Like {@link
   * #withKeyedState}, this can add a process. Use both to move keys together with their timers.
   *
   * @throws IllegalArgumentException if a key isn't allowed in {@link Context#setTimer}
   */
  GlobalSnapshot<S, M> withTimers(String process, Map<String, Instant> timers);

  /**
   * Returns a snapshot in which a process has left, and another has taken over its state, its keyed
   * state, its timers and its messages. The heir receives the messages that were in flight to the
   * leaving process, and counts as the sender of those that were in flight from it. So the heir may
   * receive messages from itself. It also inherits the requests and the kept replies, so give it
   * the same services.
   *
   * @param merge combines the heir's state (the first argument) with that of the leaving process
   * @throws IllegalArgumentException if these aren't two processes in this snapshot, or if both
   *     have the same key in a map or for a timer; combine those first, with {@link
   *     #withKeyedState} or {@link #withTimers}. Nor may both know the key of a request, unless
   *     both have given the same reply, byte for byte, to the same message
   * @throws java.io.UncheckedIOException if the journal is unavailable
   */
  GlobalSnapshot<S, M> without(String leaving, String heir, BinaryOperator<S> merge);

  /**
   * Returns a snapshot without the replies that were given before this time. In a system that
   * starts from it, a repeat of such a request runs again. That system keeps the other replies for
   * the whole of {@link NodeBuilder#keepReplies} again.
   */
  GlobalSnapshot<S, M> withoutRepliesBefore(Instant time);

  /**
   * Returns a snapshot without any replies or forgotten requests, which can be saved even if the
   * nodes have stopped. In a system that starts from it, every repeat of an answered request runs
   * again.
   */
  GlobalSnapshot<S, M> withoutJournal();

  /**
   * Returns a snapshot in a new format, with each state, message, request and kept reply converted.
   * Requests to services keep their ids, and a client's kept key then counts as a repeat with any
   * message. Keyed state keeps its encoding. If its format or the codec changes, read {@linkplain
   * #keyedStateNames each map} from this snapshot, and pass the converted values to the new
   * snapshot's {@link #withKeyedState}. The journal is converted only when it is read, so {@link
   * #save} calls {@code newMessage}, too, and passes its exceptions on.
   */
  <T, N> GlobalSnapshot<T, N> convert(
      Codec<T, N> newCodec, Function<S, T> newState, Function<M, N> newMessage);

  /**
   * Writes this snapshot to a file, and waits until the file is on disk. An existing file is
   * replaced atomically, so a crash leaves either the old or the new snapshot.
   *
   * @throws IOException if the file can't be written, or the journal is unavailable
   * @throws IllegalStateException if edits have taken keys or timers from a process while messages
   *     to it are in flight or it has unanswered requests, because those messages may need them. An
   *     heir must have those of the process whose messages it receives. Edit a snapshot without
   *     such messages instead
   * @throws IllegalArgumentException if the codec can't encode a state or a message, and read it
   *     back
   */
  void save(Path file) throws IOException;

  /**
   * Reads a file that was written by {@link #save}.
   *
   * @throws IOException if the file is missing or damaged, or the codec can't decode its states and
   *     messages; the message says which
   */
  static <S, M> GlobalSnapshot<S, M> load(Path file, Codec<S, M> codec) throws IOException {
    return SnapshotContent.load(file, codec);
  }
}
