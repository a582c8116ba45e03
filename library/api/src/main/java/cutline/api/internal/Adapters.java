package cutline.api.internal;

import cutline.api.Application;
import cutline.api.BlockedChannel;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.ForgottenRequest;
import cutline.api.KeyReusedException;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.RefusedException.Reason;
import cutline.api.internal.Shortcuts.Rewriting;
import cutline.api.internal.Shortcuts.SelfChecking;
import cutline.runtime.DueTime;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.RequestSettings;
import cutline.runtime.RestoredException;
import cutline.runtime.Sender;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.BlockedMessage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the API's types and the runtime's, so that users never depend on the runtime.
 */
public final class Adapters {

  private Adapters() {}

  /** Returns an application whose timers follow {@code clock}. */
  public static <S, M> EngineApplication<S, M> toRuntime(
      Application<S, M> application, RequestSettings<M> settings, InstantSource clock) {
    return new EngineApplication<>() {
      @Override
      public void deliver(String from, M message, Sender<M> sender) {
        application.deliver(from, message, toApi(sender, clock));
      }

      @Override
      public void onTimer(String key, Sender<M> sender) {
        application.onTimer(key, toApi(sender, clock));
      }

      @Override
      public void onRequest(String key, M request, Sender<M> sender) {
        application.onRequest(key, request, toApi(sender, clock));
      }

      @Override
      public RequestSettings<M> requestSettings() {
        return settings;
      }

      @Override
      public long timerClock(long now) {
        return nanos(clock.instant());
      }

      @Override
      public S capture() {
        return application.capture();
      }

      @Override
      public void restore(S state) {
        application.restore(state);
      }
    };
  }

  /** Returns the nanoseconds since 1970. A time that doesn't fit becomes the nearest that does. */
  static long nanos(Instant time) {
    return TimeUnit.NANOSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  /**
   * Returns a codec that reports invalid bytes as the runtime expects, for one thread at a time.
   */
  public static <S, M> MessageCodec<S, M> toRuntime(Codec<S, M> shared) {
    Codec<S, M> codec = shared instanceof Rewriting<S, M> own ? own.forOneThread() : shared;
    SelfChecking<S, M> checker = codec instanceof SelfChecking<S, M> own ? own : null;
    return new MessageCodec<>() {
      private @Nullable S checked;

      @Override
      public boolean skipsRoundTripCheck() {
        return checker != null || codec.skipsRoundTripCheck();
      }

      @Override
      @SuppressWarnings("ReferenceEquality") // Most calls keep the state's object.
      public void checkState(S state) {
        if (checker != null && state != checked) {
          checker.checkState(state, checked);
          checked = state;
        }
      }

      @Override
      public <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes) {
        return codec instanceof Rewriting<S, M> own && own.isEncodedAs(value, type, bytes);
      }

      @Override
      public MessageCodec<S, M> forOwnBytes() {
        return codec instanceof Rewriting<S, M> own ? toRuntime(own.forOwnBytes()) : this;
      }

      @Override
      public byte[] encodeMessage(M message) {
        return codec.encodeMessage(message);
      }

      @Override
      public byte[] canonicalForm(M message) {
        return codec instanceof Shortcuts.Canonical<S, M> own
            ? own.canonicalForm(message)
            : codec.encodeMessage(message);
      }

      @Override
      public M decodeMessage(byte[] bytes) throws MalformedException {
        return decode(() -> codec.decodeMessage(bytes));
      }

      @Override
      public byte[] encodeState(S state) {
        checkState(state);
        // A user's codec may reuse its buffer.
        return checker == null
            ? codec.encodeState(state).clone()
            : checker.encodeCheckedState(state);
      }

      @Override
      public S decodeState(byte[] bytes) throws MalformedException {
        return decode(() -> codec.decodeState(bytes));
      }

      @Override
      public <V> byte[] encodeValue(V value, Class<V> type) {
        return codec.encodeValue(value, type);
      }

      @Override
      public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
        return decode(() -> codec.decodeValue(bytes, type));
      }
    };
  }

  private interface Decoding<T> {
    T run() throws IOException;
  }

  private static <T> T decode(Decoding<T> decoding) throws MalformedException {
    try {
      return decoding.run();
    } catch (IOException e) {
      throw new MalformedException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
    }
  }

  /** Returns the context for one call to an application. */
  public static <M> Context<M> toApi(Sender<M> sender, InstantSource clock) {
    return new Context<>() {
      @Override
      public void send(String to, M message) {
        try {
          sender.send(to, message);
        } catch (EngineRefusedException e) {
          throw toApi(e);
        }
      }

      @Override
      public String name() {
        return sender.name();
      }

      @Override
      public void reply(String key, M reply) {
        sender.reply(key, reply);
      }

      @Override
      public void request(String service, String key, M request) {
        try {
          sender.request(service, key, request);
        } catch (EngineRefusedException e) {
          throw toApi(e);
        }
      }

      @Override
      public void settle(ForgottenRequest<M> request, M answer) {
        try {
          sender.settle(request.number(), request.id(), answer);
        } catch (EngineRefusedException e) {
          throw toApi(e);
        }
      }

      @Override
      public boolean isConnected(String to) {
        return sender.isConnected(to);
      }

      @Override
      public int backlog(String to) {
        return sender.unacknowledged(to);
      }

      @Override
      public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
        return sender.keyedState(name, type);
      }

      @Override
      public void setTimer(String key, Instant time) {
        sender.keyedState(DueTime.MAP, DueTime.class).put(key, new DueTime(nanos(time)));
      }

      @Override
      public void cancelTimer(String key) {
        sender.keyedState(DueTime.MAP, DueTime.class).remove(key);
      }

      @Override
      public Instant now() {
        return clock.instant();
      }

      @Override
      public void afterCommit(Runnable action) {
        sender.afterCommit(action);
      }
    };
  }

  /** Checks how long a client may wait for its reply, and returns that in nanoseconds. */
  public static long requireTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "the timeout must be between zero and one day, not " + timeout);
    }
    return timeout.toNanos();
  }

  /** Returns the failure of a request whose timeout has expired. */
  public static OutcomeUnknownException noReply(String key, Duration timeout) {
    return new OutcomeUnknownException(
        "the request '%s' has no reply after %s: repeat it"
            .formatted(Untrusted.line(String.valueOf(key)), timeout));
  }

  /** Returns the channel that a message blocks. */
  public static <M> BlockedChannel<M> toApi(BlockedMessage<M> first) {
    return new BlockedChannel<>(first.from(), first.id(), first.message(), first.reason());
  }

  /** Returns the bytes of the message with this id, or throws a {@link RefusedException}. */
  public static byte[] bytesOf(String id, List<? extends BlockedMessage<?>> blocked) {
    return blocked.stream()
        .filter(each -> each.id().equals(id))
        .map(each -> each.bytes().toByteArray())
        .findFirst()
        .orElseThrow(() ->
            new RefusedException(
                Reason.NOT_FOUND, "no message with the id %s is blocked".formatted(id)));
  }

  /** Unwraps a call's failure, and converts the runtime's refusals. */
  public static Throwable forUser(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return switch (cause) {
      case EngineRefusedException refused when refused.kind() == Kind.KEY_REUSED ->
          new KeyReusedException(refused.sentence());
      case EngineRefusedException refused -> toApi(refused);
      case RestoredException restored -> new OutcomeUnknownException("" + restored.getMessage());
      default -> cause;
    };
  }

  private static RefusedException toApi(EngineRefusedException refused) {
    Reason reason =
        switch (refused.kind()) {
          case BUSY -> Reason.BUSY;
          case CHANNEL_FULL -> Reason.CHANNEL_FULL;
          case PEER_OFFLINE -> Reason.PEER_OFFLINE;
          case TIMED_OUT -> Reason.TIMED_OUT;
          case NOT_FOUND -> Reason.NOT_FOUND;
          case FAILED, KEY_REUSED -> Reason.FAILED;
          case OUTDATED_STATE -> Reason.OUTDATED_STATE;
          case STORE_FULL -> Reason.STORE_FULL;
          case STORE_UNAVAILABLE -> Reason.STORE_UNAVAILABLE;
          case STOPPED -> Reason.STOPPED;
        };
    return new RefusedException(reason, refused.sentence());
  }
}
