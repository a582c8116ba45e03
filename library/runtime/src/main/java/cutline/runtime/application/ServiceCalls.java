package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineService;
import cutline.runtime.ReservedMaps;
import cutline.runtime.application.AttemptQueue.Outstanding;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.RequestEntries;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.StepClock;
import cutline.runtime.wire.SavedRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Calls one service until it has answered each request. A request is in the {@link ReservedMaps}
 * from the transaction that makes it until the commit in which its answer becomes a message from
 * the service. So every snapshot has exactly one of the request, the message, or its effect.
 */
final class ServiceCalls<M> {

  private record Answer(Outstanding request, ByteString bytes) {}

  private final NodeContext<?, M> context;
  private final UserCode<?, M> userCode;
  private final RequestEntries stored;
  private final KeyedMaps maps;
  private final Executor mailbox;
  private final String name;
  private final String map;
  private final EngineService<M> service;
  private final AttemptQueue queue;

  /** The answers that await their turn. */
  private final Deque<Answer> answers = new ArrayDeque<>();

  private boolean hasEnded;

  /** {@code mailbox} runs a task on the engine's thread. */
  ServiceCalls(
      NodeContext<?, M> context,
      UserCode<?, M> userCode,
      RequestEntries stored,
      KeyedMaps maps,
      Executor mailbox,
      String name,
      EngineService<M> service) {
    this.context = context;
    this.userCode = userCode;
    this.stored = stored;
    this.maps = maps;
    this.mailbox = mailbox;
    this.name = name;
    this.map = ReservedMaps.SERVICE + name;
    this.service = service;
    this.queue = new AttemptQueue(service);
  }

  /** Finds the unanswered requests. Call this once a restore has finished. */
  void load() {
    stored.times(map).forEach(queue::add);
  }

  /** Counts the unanswered requests, including those of the current transaction. */
  int backlog() {
    return maps.count(map);
  }

  long backlogBytes() {
    return stored.heap(map);
  }

  /** Makes a request in the current transaction, unless the same one is already unanswered. */
  void request(String key, M request) {
    ByteString encoded = RequestCodec.encode(userCode.codec(), request);
    String id = RequestCodec.id(userCode.codec(), name, key, request);
    Map<String, SavedRequest> requests = maps.map(map, SavedRequest.class);
    if (!requests.containsKey(id)) {
      long now = userCode.time(context.step().now());
      requests.put(id, SavedRequest.newBuilder().setMessage(encoded).setMadeAt(now).build());
      context.afterCommit(() -> queue.add(id, now));
    }
  }

  /** A service whose channel is blocked and full isn't called, because its answers have no room. */
  long dueAt(Deliveries<M> deliveries) {
    long work = answers.isEmpty() ? queue.nextStart() : AT_ONCE;
    return Math.min(queue.nextTimeout(), deliveries.accepts(name) ? work : NEVER);
  }

  void runDue(ApplicationInvoker<?, M> invoker, Deliveries<M> deliveries, long now) {
    StepClock clock = context.step().clock();
    long start = clock.elapsed();
    while (!answers.isEmpty() && deliveries.accepts(name) && !invoker.mustCommit()) {
      deliver(answers.remove(), deliveries);
      if (clock.isPastLimit(start)) {
        break;
      }
    }
    while (queue.nextTimeout() <= now) {
      Outstanding late = queue.firstRunning();
      late.interrupt.run();
      failed(late, late.failures, new TimeoutException("no answer within " + service.timeout()));
    }
    while (answers.isEmpty() && deliveries.accepts(name)) {
      Outstanding next = queue.start(now);
      if (next == null) {
        break;
      }
      attempt(next, now);
    }
  }

  private void attempt(Outstanding request, long now) {
    int failures = request.failures;
    var outcome =
        new EngineService.Outcome<M>() {
          @Override
          public void answered(@Nullable M answer) {
            mailbox.execute(() -> ServiceCalls.this.answered(request, failures, answer));
          }

          @Override
          public void failed(Throwable cause) {
            mailbox.execute(() -> ServiceCalls.this.failed(request, failures, cause));
          }
        };
    try {
      M message = userCode.decodeMessage(stored.get(map, request.id).getMessage());
      Duration age = Duration.ofNanos(Math.max(0, userCode.time(now) - request.madeAt));
      request.interrupt = service.runner().start(request.id, message, age, outcome);
    } catch (MalformedException e) {
      failed(request, failures, e);
    }
  }

  private void answered(Outstanding request, int failures, @Nullable M answer) {
    if (!hasEnded && queue.isUnanswered(request)) {
      try {
        answers.add(new Answer(request, userCode.encodeAnswer(answer)));
        queue.answered(request);
      } catch (MalformedException e) {
        failed(request, failures, e);
      }
    }
  }

  private void failed(Outstanding request, int failures, Throwable cause) {
    if (!hasEnded && queue.failed(request, failures, context.step().now())) {
      context.afterCommit(() -> context.listener().attemptFailed(name, request.id, cause));
    }
  }

  /**
   * If the answer crashes the process, the next one asks the service again. The message's number
   * comes from the id, so that this process finds the poison record.
   */
  private void deliver(Answer answer, Deliveries<M> deliveries) {
    String id = answer.request().id;
    maps.removeAtOnce(map, id);
    deliveries.offer(
        deliveries.decoded(
            new ArrivedMessage<>(
                name,
                RequestCodec.number(id),
                List.of(),
                answer.bytes(),
                null,
                new ArrayList<>())));
  }

  void measure(Deliveries<M> deliveries) {
    context.listener().measuredRequests(name, backlog(), queue.oldest());
    context.listener().measured(name, backlog(), deliveries.isBlocked(name));
  }

  /** Ends the attempts, because a restore has ended the epoch. The next one starts them anew. */
  void end() {
    hasEnded = true;
    queue.interruptAll();
  }
}
