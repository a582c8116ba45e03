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
   * <p>A timeout, a crash or a restore can repeat an attempt that has succeeded. So pass the id on
   * to the provider, which must carry out each id only once.
   *
   * @param id the request's key, a dot and a hash of the request: up to 233 ASCII characters. It is
   *     the same for every attempt, and never names two different requests
   * @param age how long ago the request was made. Use it to give up, or to look the outcome up if
   *     the provider may have forgotten the id
   * @return the answer, for {@link Application#deliver}. Return one for each final outcome, even
   *     for "declined"
   * @throws Exception if another attempt can help. It follows after a pause, which doubles from at
   *     most a quarter of a second to at most a minute. It can be longer while the service answers
   *     nothing, because all its requests then share one retry a second
   */
  M call(String id, M request, Duration age) throws Exception;
}
