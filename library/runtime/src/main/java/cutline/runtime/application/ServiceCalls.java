package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineService;
import cutline.runtime.application.AttemptQueue.Outstanding;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.journal.Ids;
import cutline.runtime.journal.Journal;
import cutline.runtime.journal.Makings;
import cutline.runtime.journal.OpenRequests;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Turn;
import cutline.runtime.wire.SavedRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls one service until it has answered each request, unless the {@link Journal} has the answer.
 * A request is open from the transaction that makes it until the commit in which its answer becomes
 * a message from the service. So every snapshot has exactly one of the request, the message, or its
 * effect.
 */
final class ServiceCalls<M> {

  /** {@code bytes} is {@code null} for an answer that is in the journal. */
  private record Answer(Outstanding request, @Nullable ByteString bytes) {}

  private final NodeContext<?, M> context;
  private final UserCode<?, M> userCode;
  private final Makings makings;
  private final OpenRequests open;
  private final Executor mailbox;
  private final String name;
  private final EngineService<M> service;
  private final AttemptQueue queue;
  private final Turn turn;

  /**
   * The ids of the open requests to which this program would give another one, for example because
   * a field was renamed; by that other id.
   */
  private final Map<String, String> renamed = new HashMap<>();

  /** The answers that await their turn. */
  private final Deque<Answer> answers = new ArrayDeque<>();

  private boolean hasEnded;

  /** {@code mailbox} runs a task on the engine's thread. */
  ServiceCalls(
      NodeContext<?, M> context,
      UserCode<?, M> userCode,
      Journal journal,
      Executor mailbox,
      String name,
      EngineService<M> service) {
    this.context = context;
    this.userCode = userCode;
    this.makings = journal.makings();
    this.open = journal.requestsTo(name);
    this.mailbox = mailbox;
    this.name = name;
    this.service = service;
    this.queue = new AttemptQueue(service);
    this.turn = new Turn(context.step(), Turn.BATCH);
  }

  /** Finds the unanswered requests. Call this once the journal is loaded. */
  void load() {
    List<Outstanding> all = new ArrayList<>();
    open.forEach((id, saved) -> {
      all.add(new Outstanding(id, OpenRequests.making(id, saved), saved.getMadeAt()));
      noteCurrentId(id, userCode.id(name, Ids.key(id), saved.getMessage()));
    });
    all.sort(Comparator.comparingLong(each -> each.madeAt));
    all.forEach(this::enqueue);
  }

  private void noteCurrentId(String id, @Nullable String currentId) {
    if (currentId != null && !currentId.equals(id)) {
      renamed.put(currentId, id);
    }
  }

  private void enqueue(Outstanding request) {
    if (makings.hasAnswer(request.making)) {
      answers.add(new Answer(request, null));
    } else {
      queue.add(request);
    }
  }

  /** Counts the unanswered requests, including those of the current transaction. */
  int backlog() {
    return open.size();
  }

  long backlogBytes() {
    return open.bytes();
  }

  /** Makes a request in the current transaction, unless the same one is already unanswered. */
  void request(String key, M request) {
    ByteString encoded = RequestCodec.encode(userCode.codec(), request);
    String id = RequestCodec.id(userCode.codec(), name, key, request);
    if (!open.has(id) && !(renamed.containsKey(id) && open.has(renamed.get(id)))) {
      Makings.Request made = makings.make(name, id, encoded, userCode.time(context.step().now()));
      noteCurrentId(made.id(), id);
      open(made);
    }
  }

  private void open(Makings.Request request) {
    open.set(
        request.id(),
        SavedRequest.newBuilder()
            .setMessage(request.message())
            .setMadeAt(request.time())
            .setMaking(request.number())
            .build());
    Outstanding outstanding = new Outstanding(request.id(), request.number(), request.time());
    context.afterCommit(() -> enqueue(outstanding));
  }

  /** Opens a request again whose answer an operator has discarded. */
  void reopen(Makings.Request request) {
    if (!open.has(request.id())) {
      makings.reopen(request.number());
      open(request);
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
      M message = userCode.decodeMessage(message(request));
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
        refuse(request, failures, answer, e);
      }
    }
  }

  /**
   * Another attempt would pay for the same answer again, so the request waits for a new program.
   */
  private void refuse(Outstanding request, int failures, @Nullable M answer, Exception cause) {
    if (answer == null) {
      failed(request, failures, cause);
    } else if (queue.park(request)) {
      context.warn(
          new Warning(
              Warning.Kind.BLOCKED,
              "%s can't use the answer of %s to the request %s, and asks again only after its next start: %s"
                  .formatted(context.name(), name, request.id, cause.getMessage())));
    }
  }

  private ByteString message(Outstanding request) {
    return Objects.requireNonNull(open.get(request.id)).getMessage();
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
    Outstanding request = answer.request();
    var made =
        new Makings.Request(request.making, name, request.id, message(request), request.madeAt);
    ByteString bytes = answer.bytes() == null ? makings.answer(request.making) : answer.bytes();
    open.set(request.id, null);
    boolean isHeld =
        bytes != null && !deliveries.offer(deliveries.decoded(arrival(request, bytes)));
    makings.answered(made, answer.bytes(), isHeld);
    return true;
  }

  /**
   * An answer isn't stored before it is delivered. If its handler crashes the process, the next
   * process calls the service again, and must recognize the new answer as poison. Poison records
   * name a message by its number, so an answer has the number of its request.
   */
  private ArrivedMessage<M> arrival(Outstanding request, ByteString answer) {
    return new ArrivedMessage<>(name, request.making, List.of(), answer, null, new ArrayList<>());
  }

  /** Records the answers that have arrived, without delivering them. */
  void recordWaitingAnswers() {
    for (Answer answer : answers) {
      if (answer.bytes() != null) {
        makings.recordAnswer(answer.request().making, answer.bytes());
      }
    }
  }

  /** Returns an empty message for each answer that is still to be delivered. */
  Stream<ArrivedMessage<M>> awaited() {
    return Stream.concat(queue.unanswered(), answers.stream().map(Answer::request))
        .map(request -> arrival(request, ByteString.EMPTY));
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
