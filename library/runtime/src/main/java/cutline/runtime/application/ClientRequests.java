package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.RestoredException;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.journal.Journal;
import cutline.runtime.journal.OpenRequests;
import cutline.runtime.journal.Replies;
import cutline.runtime.process.NodeContext;
import cutline.runtime.wire.SavedRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Gives each client's key one reply. Requests and replies are in the {@link Journal}, so they are
 * part of the current transaction. The callers who wait are only in memory, and change only after a
 * commit, so a failed call leaves nothing behind.
 */
public final class ClientRequests<M> {

  private static final int MAX_CALLERS_PER_KEY = 100;

  /** The most heap that unanswered requests may take before new keys are refused. */
  private static final long MAX_HEAP = Runtime.getRuntime().maxMemory() / 4;

  /** A caller that gives up removes itself, on its own thread, so that it takes no more heap. */
  private record Unanswered<M>(long madeAt, List<CompletableFuture<M>> callers) {
    Unanswered(long madeAt) {
      this(madeAt, new CopyOnWriteArrayList<>());
    }

    void add(CompletableFuture<M> caller) {
      callers.add(caller);
      var _ = caller.whenComplete((_, _) -> callers.removeIf(CompletableFuture::isDone));
    }
  }

  private final NodeContext<?, M> context;
  private final UserCode<?, M> userCode;
  private final MessageCodec<?, M> codec;
  private final Journal journal;
  private final OpenRequests requests;

  /** The committed requests that have no reply, by key and oldest first. */
  private final SequencedMap<String, Unanswered<M>> unanswered = new LinkedHashMap<>();

  ClientRequests(NodeContext<?, M> context, UserCode<?, M> userCode, Journal journal) {
    this.context = context;
    this.userCode = userCode;
    this.codec = userCode.codec();
    this.journal = journal;
    this.requests = journal.clients();
  }

  /** Finds the unanswered requests. */
  void load() {
    List<Map.Entry<String, Long>> all = new ArrayList<>();
    requests.forEach((key, request) -> all.add(Map.entry(key, request.getMadeAt())));
    all.sort(Map.Entry.comparingByValue());
    all.forEach(each -> unanswered.put(each.getKey(), new Unanswered<>(each.getValue())));
  }

  /** Announces a request that waits for its turn. Its key may be invalid, even {@code null}. */
  public void expect(String key) {
    if (RequestCodec.isClientKey(key)) {
      journal.replies().expect(key);
    }
  }

  /** Arranges that the caller gets the key's reply, and returns whether the key is new. */
  boolean accept(String key, M request, CompletableFuture<M> caller) {
    ByteString encoded = RequestCodec.encodeIncoming(codec, request);
    ByteString hash = ByteString.copyFrom(RequestCodec.hash(codec, "", key, request));
    if (join(key, hash, caller)) {
      return false;
    }
    requireRoomForKey();
    long now = userCode.time(context.step().now());
    requests.set(
        key, SavedRequest.newBuilder().setMessage(encoded).setHash(hash).setMadeAt(now).build());
    await(key, now, caller);
    return true;
  }

  /** Like {@link #accept}, for a key that must be known, whatever its message was. */
  public void awaitReply(String key, CompletableFuture<M> caller) {
    RequestCodec.requireClientKey(key);
    if (!join(key, ByteString.EMPTY, caller)) {
      throw new EngineRefusedException(
          Kind.NOT_FOUND,
          "%s has no request with the key '%s', or a restore has undone it: send the request itself"
              .formatted(context.name(), key));
    }
  }

  /** If the key is known, arranges that the caller gets its reply, and returns {@code true}. */
  private boolean join(String key, ByteString hash, CompletableFuture<M> caller) {
    SavedRequest open = requests.get(key);
    if (open != null) {
      requireSameRequest(key, open.getHash(), hash);
      requireRoomForCaller(key);
      await(key, open.getMadeAt(), caller);
      return true;
    }
    Replies.Reply reply = journal.replies().find(key);
    if (reply != null) {
      requireSameRequest(key, reply.hash(), hash);
      M decoded = decode(key, reply.message());
      context.afterCommit(() -> caller.complete(decoded));
    }
    return reply != null;
  }

  /** An empty hash stands for any message. */
  private static void requireSameRequest(String key, ByteString first, ByteString repeat) {
    if (!first.isEmpty() && !repeat.isEmpty() && !first.equals(repeat)) {
      throw new EngineRefusedException(
          Kind.KEY_REUSED,
          ("the key '%s' came with another message first, and that request stands: call awaitReply"
                  + " to learn its outcome")
              .formatted(key));
    }
  }

  private void await(String key, long madeAt, CompletableFuture<M> caller) {
    context.afterCommit(
        () -> unanswered.computeIfAbsent(key, _ -> new Unanswered<>(madeAt)).add(caller));
  }

  private void requireRoomForKey() {
    if (requests.size() >= context.config().channels().backlog()) {
      throw new EngineRefusedException(
          Kind.BUSY,
          "%s has %,d requests without a reply (the maximum): try again later"
              .formatted(context.name(), requests.size()));
    } else if (requests.bytes() > MAX_HEAP) {
      throw new EngineRefusedException(
          Kind.BUSY,
          "the %,d requests that %s hasn't answered fill a quarter of its heap: try again later"
              .formatted(requests.size(), context.name()));
    }
    journal.requireRoom(context.name());
  }

  private void requireRoomForCaller(String key) {
    Unanswered<M> waiting = unanswered.get(key);
    if (waiting != null && waiting.callers().size() >= MAX_CALLERS_PER_KEY) {
      throw new EngineRefusedException(
          Kind.BUSY,
          "%d callers already wait for the reply to '%s' (the maximum): try again later"
              .formatted(MAX_CALLERS_PER_KEY, key));
    }
  }

  /** Does nothing unless the key's request is unanswered. */
  void reply(String key, M reply) {
    ByteString encoded = RequestCodec.encode(codec, reply);
    SavedRequest request = requests.get(key);
    if (request == null) {
      return;
    }
    M decoded = decode(key, encoded); // A copy, because the application may still modify its own.
    requests.set(key, null);
    journal.replies().add(key, request.getHash(), encoded, userCode.time(context.step().now()));
    context.afterCommit(() ->
        Objects.requireNonNull(unanswered.remove(key))
            .callers()
            .forEach(caller -> caller.complete(decoded)));
  }

  private M decode(String key, ByteString reply) {
    try {
      return codec.decodeMessage(reply.toByteArray());
    } catch (MalformedException e) {
      throw new IllegalStateException(
          "the reply to '%s' can't be read (%s): use the version that wrote it"
              .formatted(key, e.getMessage()),
          e);
    }
  }

  void measure() {
    long oldest = unanswered.isEmpty() ? NEVER : unanswered.firstEntry().getValue().madeAt();
    context.listener().measuredRequests("", unanswered.size(), oldest);
  }

  /** Sends the callers away, because a restore has ended the epoch. */
  void end() {
    unanswered.forEach((key, waiting) ->
        waiting
            .callers()
            .forEach(caller -> caller.completeExceptionally(new RestoredException(key))));
  }
}
