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
import cutline.runtime.process.Turn;
import cutline.runtime.wire.SavedRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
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
  private final Turn turn;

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
    this.turn = new Turn(context.step(), Turn.BATCH);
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
    long work = answers.isEmpty() ? nextStart() : AT_ONCE;
    return Math.min(queue.nextTimeout(), deliveries.accepts(name) ? work : NEVER);
  }

  /** A process that is closing starts no attempt, because it might not commit the answer. */
  private long nextStart() {
    return context.admission().isStopped() ? NEVER : queue.nextStart();
  }

  boolean hasRunningAttempts(Deliveries<M> deliveries) {
    boolean hasRoom = !deliveries.isBlocked(name) || !deliveries.isFull(name);
    return hasRoom && (queue.nextTimeout() != NEVER || !answers.isEmpty());
  }

  /**
   * Delivers answers, ends overdue attempts, and starts new ones. The step has taken all its mail
   * by now, so an attempt that has answered in time never times out, however long its answer waits.
   */
  void runDue(Deliveries<M> deliveries, long now) {
    turn.repeat(() -> deliverNext(deliveries));
    while (queue.nextTimeout() <= now) {
      Outstanding late = queue.firstRunning();
      late.interrupt.run();
      failed(late, late.failures, new TimeoutException("no answer within " + service.timeout()));
    }
    while (answers.isEmpty() && deliveries.accepts(name) && nextStart() <= now) {
      attempt(queue.start(now), now);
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

  /** Delivers the oldest answer, and returns whether it could. */
  private boolean deliverNext(Deliveries<M> deliveries) {
    if (answers.isEmpty() || !deliveries.accepts(name)) {
      return false;
    }
    Answer answer = answers.remove();
    maps.removeAtOnce(map, answer.request().id);
    deliveries.offer(deliveries.decoded(message(answer.request(), answer.bytes())));
    return true;
  }

  /**
   * An answer isn't stored before it is delivered. If its handler crashes the process, the next
   * process calls the service again, and must recognize the new answer as poison. Poison records
   * name a message by its number, so we derive that number from the request's id.
   */
  private ArrivedMessage<M> message(Outstanding request, ByteString answer) {
    long number = RequestCodec.number(request.id);
    return new ArrivedMessage<>(name, number, List.of(), answer, null, new ArrayList<>());
  }

  /** Returns an empty message for each answer that is still to be delivered. */
  Stream<ArrivedMessage<M>> awaited() {
    return Stream.concat(queue.unanswered(), answers.stream().map(Answer::request))
        .map(request -> message(request, ByteString.EMPTY));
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
