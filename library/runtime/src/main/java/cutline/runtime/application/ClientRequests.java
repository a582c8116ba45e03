package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.ReservedMaps;
import cutline.runtime.RestoredException;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.RequestEntries;
import cutline.runtime.process.NodeContext;
import cutline.runtime.wire.SavedRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Gives each client's key one reply. Requests and replies are in the {@link ReservedMaps}, so they
 * are part of the current transaction. The callers who wait are only in memory, and change only
 * after a commit, so a failed call leaves nothing behind.
 */
public final class ClientRequests<M> {

  private static final int MAX_CALLERS_PER_KEY = 100;

  /** The most heap that requests and replies may take before new keys are refused. */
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
  private final RequestEntries stored;
  private final Map<String, SavedRequest> requests;
  private final Map<String, SavedRequest> replies;

  /** The committed requests that have no reply, by key and oldest first. */
  private final SequencedMap<String, Unanswered<M>> unanswered = new LinkedHashMap<>();

  ClientRequests(
      NodeContext<?, M> context, UserCode<?, M> userCode, RequestEntries stored, KeyedMaps maps) {
    this.context = context;
    this.userCode = userCode;
    this.codec = userCode.codec();
    this.stored = stored;
    this.requests = maps.map(ReservedMaps.CLIENTS, SavedRequest.class);
    this.replies = maps.map(ReservedMaps.REPLIES, SavedRequest.class);
  }

  /** Finds the unanswered requests. Call this once a restore has finished. */
  void load() {
    stored
        .times(ReservedMaps.CLIENTS)
        .forEach((key, madeAt) -> unanswered.put(key, new Unanswered<>(madeAt)));
  }

  /** Arranges that the caller gets the key's reply, and returns whether the key is new. */
  boolean accept(String key, M request, CompletableFuture<M> caller) {
    ByteString encoded = RequestCodec.encode(codec, request);
    ByteString hash = ByteString.copyFrom(RequestCodec.hash(codec, "", key, request));
    SavedRequest reply = replies.get(key);
    SavedRequest first = reply == null ? requests.get(key) : reply;
    if (first != null && !first.getHash().isEmpty() && !first.getHash().equals(hash)) {
      throw new EngineRefusedException(
          Kind.KEY_REUSED,
          "the key '%s' came with another message first, and that request stands: use a new key"
              .formatted(key));
    } else if (reply != null) {
      M decoded = decode(key, reply);
      context.afterCommit(() -> caller.complete(decoded));
      return false;
    }
    long now = userCode.time(context.step().now());
    if (first == null) {
      requireRoomForKey();
      requests.put(
          key, SavedRequest.newBuilder().setMessage(encoded).setHash(hash).setMadeAt(now).build());
    } else {
      requireRoomForCaller(key);
    }
    context.afterCommit(
        () -> unanswered.computeIfAbsent(key, _ -> new Unanswered<>(now)).add(caller));
    return first == null;
  }

  private void requireRoomForKey() {
    if (requests.size() >= context.config().channels().backlog()) {
      throw new EngineRefusedException(
          Kind.BUSY,
          "%s has %,d requests without a reply (the maximum): try again later"
              .formatted(context.name(), requests.size()));
    } else if (stored.heap(ReservedMaps.CLIENTS) + stored.heap(ReservedMaps.REPLIES) > MAX_HEAP) {
      throw new EngineRefusedException(
          Kind.BUSY,
          ("the requests and %,d replies that %s keeps fill a quarter of its heap: give it a larger"
                  + " heap (-Xmx), or shorten keepReplies")
              .formatted(replies.size(), context.name()));
    }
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
    SavedRequest first =
        SavedRequest.newBuilder()
            .setMessage(encoded)
            .setHash(request.getHash())
            .setEndedAt(userCode.time(context.step().now()))
            .build();
    M decoded = decode(key, first); // A copy, because the application may still modify its own.
    requests.remove(key);
    replies.put(key, first);
    context.afterCommit(() ->
        Objects.requireNonNull(unanswered.remove(key))
            .callers()
            .forEach(caller -> caller.complete(decoded)));
  }

  private M decode(String key, SavedRequest reply) {
    try {
      return codec.decodeMessage(reply.getMessage().toByteArray());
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
