package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineService;
import cutline.runtime.journal.Journal;
import cutline.runtime.journal.Makings;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All services of a process. Calling them starts new work, so they wait whenever timers do. */
final class Services<M> {

  private final NodeContext<?, M> context;
  private final Journal journal;
  private final Pause pause;
  private final SortedMap<String, ServiceCalls<M>> all = new TreeMap<>();

  Services(
      NodeContext<?, M> context,
      UserCode<?, M> userCode,
      Journal journal,
      Executor mailbox,
      Pause pause) {
    this.context = context;
    this.journal = journal;
    this.pause = pause;
    SortedMap<String, EngineService<M>> services = userCode.requestSettings().services();
    services.forEach((name, service) ->
        all.put(name, new ServiceCalls<>(context, userCode, journal, mailbox, name, service)));
  }

  /** Finds the unanswered requests. Those to an unknown service stay for a later start. */
  void load() {
    all.values().forEach(ServiceCalls::load);
    for (String name : journal.services()) {
      if (!all.containsKey(name)) {
        context.warn(
            new Warning(
                Warning.Kind.BLOCKED,
                "%s has unanswered requests to '%s', which wait until you start it with that service"
                    .formatted(context.name(), name)));
      }
    }
  }

  @Nullable ServiceCalls<M> find(String name) {
    return all.get(name);
  }

  ServiceCalls<M> get(String name) {
    ServiceCalls<M> service = find(name);
    if (service == null) {
      throw new IllegalArgumentException(
          "%s has no service '%s', only %s".formatted(context.name(), name, all.keySet()));
    }
    return service;
  }

  long dueAt(Deliveries<M> deliveries) {
    long next = NEVER;
    for (ServiceCalls<M> service : all.values()) {
      next = Math.min(next, service.dueAt(deliveries));
    }
    return Math.max(next, pause.earliestTimer());
  }

  void runDue(Deliveries<M> deliveries, long now) {
    if (pause.earliestTimer() <= now) {
      all.values().forEach(service -> service.runDue(deliveries, now));
    }
  }

  /** See {@link ServiceCalls#awaited}. */
  Stream<ArrivedMessage<M>> awaited() {
    return all.values().stream().flatMap(ServiceCalls::awaited);
  }

  void recordWaitingAnswers() {
    all.values().forEach(ServiceCalls::recordWaitingAnswers);
  }

  /**
   * Returns whether a message is an answer that an operator has dropped or discarded, and that a
   * restore has brought back. In the second case, this opens its request again.
   */
  boolean isWithdrawn(ArrivedMessage<M> message) {
    ServiceCalls<M> service = all.get(message.from());
    Makings makings = journal.makings();
    Makings.Request request =
        service == null ? null : makings.held(message.from(), message.entry());
    if (service == null || request == null || makings.stands(request.number(), message.bytes())) {
      return false;
    }
    if (!makings.isDropped(request.number())) {
      service.reopen(request);
    }
    return true;
  }

  /** Returns whether the application hasn't accepted an answer that has arrived. */
  boolean hasHeldAnswers(Deliveries<M> deliveries) {
    return all.keySet().stream().anyMatch(name -> deliveries.count(name) > 0);
  }

  boolean hasRunningAttempts(Deliveries<M> deliveries) {
    return pause.earliestTimer() != NEVER
        && all.values().stream().anyMatch(service -> service.hasRunningAttempts(deliveries));
  }

  void measure(Deliveries<M> deliveries) {
    all.values().forEach(service -> service.measure(deliveries));
  }

  void end() {
    all.values().forEach(ServiceCalls::end);
  }
}
