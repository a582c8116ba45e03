package cutline.api;

import java.time.Instant;
import java.util.SortedMap;

/**
 * Lets an application send messages, reply to clients, make requests, use its keyed state and set
 * timers. Use a context only during the call that it was passed to, and only on the same thread.
 * Outside a call, for example in an {@link #afterCommit} action, its maps and all methods that
 * change something throw an {@link IllegalStateException}.
 */
public interface Context<M> {

  /**
   * Sends a message, which arrives exactly once. The message leaves this node only after everything
   * that the application has done so far is durable. A node can also send to its own {@link #name}:
   * such a message is delivered in a later call, in order, like any other.
   *
   * @throws RefusedException if the message can't be sent now. If you don't catch the exception,
   *     the current call to the application is undone. Messages sent from {@link
   *     Application#deliver} are never refused
   * @throws IllegalArgumentException if there is no channel to {@code to}
   */
  void send(String to, M message);

  /** Returns the name of this node. */
  String name();

  /**
   * Replies to the client's {@linkplain Node#request request} with this key, once the current call
   * is committed. The first reply stands, so this method does nothing if the request already has
   * one, or if this node has no such request.
   *
   * @throws IllegalArgumentException if the encoded reply is larger than 60 KiB
   */
  void reply(String key, M reply);

  /**
   * Makes a request to a {@linkplain NodeBuilder#service service}. Once the current call is
   * committed, the node calls the service until it answers, and then passes the answer to {@link
   * Application#deliver}, exactly once. Requests run in any order. While a request is unanswered,
   * making it again with the same key and an equal message does nothing. If a restore has forgotten
   * it, the request continues where it was: with its id, its age and its recorded answer.
   *
   * @param key names the effect, in 1 to 512 ASCII characters without spaces. After a restore, your
   *     application may decide on the same effect again, and must then use the same key and
   *     message. So derive both from the client's request, never from a counter, a clock or chance
   * @throws RefusedException if the service has too many unanswered requests, or the disk is nearly
   *     full. As with {@link #send}, requests from {@link Application#deliver} are never refused
   * @throws IllegalArgumentException if there is no such service, the key is invalid, or the
   *     encoded request is larger than 60 KiB
   */
  void request(String service, String key, M request);

  /**
   * Takes one of this node's {@linkplain Node#forgottenRequests forgotten requests} off the list.
   * Do this in the call that makes up for its effect, for example with a refund, so that both are
   * committed together.
   *
   * @param answer what {@link Application#deliver} gets, instead of the service's answer, if the
   *     application still makes this request again, such as "refunded". The node keeps it as long
   *     as it {@linkplain NodeBuilder#keepReplies keeps replies}. A restore of an earlier snapshot
   *     undoes the settlement, and lists the request again
   * @throws RefusedException if the request is no longer listed, because it has been made again or
   *     settled. Don't catch this, so that the refund is undone, too
   * @throws IllegalArgumentException if the encoded answer is larger than 55 KiB
   */
  void settle(ForgottenRequest<M> request, M answer);

  /**
   * Returns whether there is a connection to a peer now. You can send messages without one, and a
   * node has none to itself.
   */
  boolean isConnected(String to);

  /**
   * Returns how many messages have been sent to another node but not acknowledged yet, including
   * those that are waiting for a connection. Later messages and snapshots may have to wait for
   * them, so an application that sends at full speed should keep this number low. For this node, it
   * counts the messages that await delivery, and for a service, the unanswered requests.
   */
  int backlog(String to);

  /**
   * Returns a durable map, which is empty until you put something into it. Only the entries that
   * change are written, so the map can be large. Changes are committed or undone together with the
   * rest of the call, and snapshots include the map.
   *
   * <p>Use the map and its values only during the current call. If you modify a value that you have
   * read or put during this call, the modification is saved, too. The map can't hold {@code null}.
   * A key can have up to 512 characters, and an encoded value up to 56 KiB. Otherwise, the call
   * fails with an {@link IllegalArgumentException}.
   *
   * <p>The keys are in their natural order. A range, such as {@code subMap("a", "b")}, is a view
   * that includes the call's own changes. Finding a key in it takes logarithmic time, but its
   * {@code size()} counts its entries. The same holds for the {@code reversed()} map.
   *
   * <p>If the codec can't decode a value, every method that returns or uses it throws an {@link
   * IllegalStateException}, including {@code put} and {@code remove}. To delete such an entry, use
   * {@code keySet().remove} or {@code clear}, which decode nothing.
   *
   * @param name distinguishes this map from the node's other maps; 1 to 64 ASCII characters without
   *     spaces, and not {@code cutline.timers}
   * @param type the class of the values, as passed to {@link Codec#decodeValue}
   */
  <V> SortedMap<String, V> keyedState(String name, Class<V> type);

  /**
   * Sets a timer, so that the node calls {@link Application#onTimer} once {@link #now} has reached
   * the given time. Each key has at most one timer: setting another replaces it. Like keyed state,
   * timers are committed or undone with the rest of the call, and snapshots include them.
   *
   * <p>A timer doesn't wait for messages in flight. After an outage or a restore, an overdue
   * timeout can fire before an answer that was sent in time, so expect that answer afterwards.
   *
   * @param key any text of up to 512 characters; it needn't be a key of a map
   * @param time when the timer is due. Timers fire in the order of their times, which may be in the
   *     past
   * @throws IllegalArgumentException if the key is too long, or isn't valid Unicode
   */
  void setTimer(String key, Instant time);

  /** Cancels the timer with this key, if there is one. */
  void cancelTimer(String key);

  /** Returns the time on the system clock, which timers follow. Setting it back delays them. */
  Instant now();

  /**
   * Runs an action, such as sending a response, once everything that the application has done so
   * far is durable. The action runs on the node's thread, after the call. To change anything, it
   * must let another thread call {@link Node#run}.
   */
  void afterCommit(Runnable action);
}
