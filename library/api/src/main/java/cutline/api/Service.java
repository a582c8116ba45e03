package cutline.api;

import java.time.Duration;

/**
 * Something outside the system, such as a payment provider. Add it with {@link
 * NodeBuilder#service}, and call it with {@link Context#request}.
 *
 * @param <M> the type of the application's messages
 */
@FunctionalInterface
public interface Service<M> {

  /**
   * Makes one attempt to carry out a request. This method runs on a virtual thread of its own, so
   * it may block, but must not touch the application. At the service's timeout, the thread is
   * interrupted, which also closes a socket that it is waiting for.
   *
   * <p>A timeout or a crash can repeat an attempt that has succeeded. So pass the id on to the
   * provider, which must carry out each id only once. Once the node has committed an answer, it
   * doesn't ask again, not even after a restore.
   *
   * @param id the request's key, a dot and a hash of the request: up to 233 ASCII characters. It is
   *     the same for every attempt, and never names two different requests. If the provider needs a
   *     shorter one, use its last 32 characters
   * @param age how long ago the request was first made. If the provider may have forgotten the id
   *     since, look the outcome up there. Do that before you give up, too, because an attempt that
   *     has timed out may have succeeded
   * @return the answer, for {@link Application#deliver}. Return one for each final outcome, even
   *     for "declined". If it has more than 55 KiB, or can't be encoded, the node logs that, and
   *     asks again only after its next start
   * @throws Exception if another attempt can help. It follows after a pause, which doubles from at
   *     most a quarter of a second to at most a minute. It can be longer while the service answers
   *     nothing, because all its requests then share one retry a second
   */
  M call(String id, M request, Duration age) throws Exception;
}
