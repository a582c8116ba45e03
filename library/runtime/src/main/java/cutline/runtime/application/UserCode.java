package cutline.runtime.application;

import com.google.protobuf.ByteString;
import cutline.runtime.Blame;
import cutline.runtime.EngineApplication;
import cutline.runtime.Progress;
import cutline.runtime.RequestSettings;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The guard around the user's code. It holds the application and its codec, which no other package
 * can reach, and all work with states, messages and values goes through {@link #call}. So the
 * watchdog always knows what to blame for a hang or an {@link Error}, and no caller can overlook a
 * checked exception, which Kotlin and Lombok throw undeclared.
 */
public final class UserCode<S, M> {

  interface Action {
    void run() throws Exception;
  }

  private final EngineApplication<S, M> application;
  private final MessageCodec<S, M> codec;
  private final Progress progress;

  public UserCode(
      EngineApplication<S, M> application, MessageCodec<S, M> codec, Progress progress) {
    this.application = application;
    this.codec = codec;
    this.progress = progress;
  }

  EngineApplication<S, M> application() {
    return application;
  }

  MessageCodec<S, M> codec() {
    return codec;
  }

  RequestSettings<M> requestSettings() {
    return application.requestSettings();
  }

  public boolean hasServices() {
    return !requestSettings().services().isEmpty();
  }

  /** See {@link EngineApplication#timerClock}. */
  long time(long now) {
    return application.timerClock(now);
  }

  /**
   * Runs the user's code. After an {@link Error}, its activity stays current on purpose, so that
   * the watchdog finds the blame.
   *
   * @param blame {@code null} for code that the next process won't repeat by itself, such as a call
   */
  <T extends @Nullable Object> T call(@Nullable Blame blame, Callable<T> code) throws Exception {
    progress.begin(blame);
    try {
      T result = code.call();
      progress.beginOwnWork();
      return result;
    } catch (Exception e) {
      progress.beginOwnWork();
      throw e;
    }
  }

  /** Like {@link #call}, for code without a result. */
  void run(@Nullable Blame blame, Action action) throws Exception {
    call(
        blame,
        () -> {
          action.run();
          return true;
        });
  }

  /**
   * Runs code whose failure can't be undone. An exception becomes an {@link Error}, so it stops the
   * process even if it is thrown within a transaction.
   */
  <T extends @Nullable Object> T callOrStop(@Nullable Blame blame, String what, Callable<T> code) {
    try {
      return call(blame, code);
    } catch (Exception e) {
      progress.begin(blame);
      throw new Error("%s has failed with %s".formatted(what, e), e);
    }
  }

  /** Returns the application's state between two transactions, or stops the process. */
  public S capture() {
    return callOrStop(progress.stepBlame(), "capturing the state", application::capture);
  }

  /** Encodes a state that a transaction has left, or stops the process. */
  public byte[] encodeState(S state) {
    return callOrStop(progress.stepBlame(), "encoding the state", () -> codec.encodeState(state));
  }

  /** Decodes a state for somebody who has asked for it, or says why that fails. */
  public S decodeState(ByteString bytes) throws MalformedException {
    return convert("read", () -> codec.decodeState(bytes.toByteArray()));
  }

  /** Like {@link #decodeState}. Not for a delivery, which must blame its message. */
  public M decodeMessage(ByteString bytes) throws MalformedException {
    return convert("read", () -> codec.decodeMessage(bytes.toByteArray()));
  }

  /** Encodes a service's answer as a message, or says why that fails. */
  ByteString encodeAnswer(@Nullable M answer) throws MalformedException {
    if (answer == null) {
      throw new MalformedException("the answer is null");
    }
    return convert("write", () -> RequestCodec.encodeIncoming(codec, answer));
  }

  /** Returns the id that this program gives a stored request; {@code null} if it can't read it. */
  @Nullable String id(String service, String key, ByteString request) {
    try {
      return convert(
          "read",
          () -> RequestCodec.id(codec, service, key, codec.decodeMessage(request.toByteArray())));
    } catch (MalformedException e) {
      return null;
    }
  }

  /** A codec changes nothing, so not even its {@link Error} is a reason to stop. */
  private <T> T convert(String verb, Callable<T> conversion) throws MalformedException {
    try {
      return call(null, conversion);
    } catch (MalformedException e) {
      throw e;
    } catch (Exception | Error e) {
      progress.beginOwnWork();
      throw new MalformedException("the codec can't %s it: %s".formatted(verb, e), e);
    }
  }
}
