package cutline.runtime;

import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a process deals with requests.
 *
 * @param retention how long it keeps replies and settlements
 * @param services the services that its application may call, by name
 */
public record RequestSettings<M>(Duration retention, SortedMap<String, EngineService<M>> services) {

  /** Returns the default retention, and no services. */
  public static <M> RequestSettings<M> defaults() {
    return new RequestSettings<>(Duration.ofDays(60), new TreeMap<>());
  }

  /** Returns a copy with another retention, or throws an {@link IllegalArgumentException}. */
  public RequestSettings<M> withRetention(Duration time) {
    if (time.toSeconds() < 1 || time.toDays() > 3_650) {
      throw new IllegalArgumentException(
          "replies must be kept for a second to 3,650 days, not " + time);
    }
    return new RequestSettings<>(time, services);
  }

  /** Returns a copy with one more service, or throws an {@link IllegalArgumentException}. */
  public RequestSettings<M> withService(String name, EngineService<M> service) {
    if (!name.matches("[\\w.-]{1,40}")) {
      throw new IllegalArgumentException(
          "the name of a service must have 1 to 40 letters, digits, '_', '.' or '-', unlike '%s'"
              .formatted(name));
    } else if (services.containsKey(name)) {
      throw new IllegalArgumentException("there is already a service named " + name);
    } else if (service.limit() < 1 || service.limit() > 1_000) {
      throw new IllegalArgumentException(
          "the limit of %s must be from 1 to 1,000, not %d".formatted(name, service.limit()));
    } else if (!service.timeout().isPositive()
        || service.timeout().compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "the timeout of %s must be above zero and at most a day, not %s"
              .formatted(name, service.timeout()));
    }
    SortedMap<String, EngineService<M>> more = new TreeMap<>(services);
    more.put(name, service);
    return new RequestSettings<>(retention, more);
  }

  /** Answers arrive under their service's name, so {@code deliver} must not mistake it. */
  public void requireOtherNames(Iterable<String> nodes) {
    for (String node : nodes) {
      if (services.containsKey(node)) {
        throw new IllegalStateException(
            "a service and a node are both named %s: give one of them another name"
                .formatted(node));
      }
    }
  }
}
