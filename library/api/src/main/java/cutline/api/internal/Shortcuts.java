package cutline.api.internal;

import cutline.api.Codec;
import org.jspecify.annotations.Nullable;

/** Lets the built-in codecs spare the node some of the work that another codec needs. */
public final class Shortcuts {

  private Shortcuts() {}

  /** A codec that knows which differences between two encodings don't matter. */
  public interface Canonical<S, M> extends Codec<S, M> {

    /** See {@link cutline.runtime.encoding.MessageCodec#canonicalForm}. */
    byte[] canonicalForm(M message);
  }

  /** A codec whose values are immutable, and that encodes only those that it can read back. */
  public interface SelfChecking<S, M> extends Canonical<S, M> {

    /**
     * Throws an {@link IllegalArgumentException} if the state can't be encoded.
     *
     * @param checked an earlier state that has passed this check; {@code null} if there is none
     */
    void checkState(S state, @Nullable S checked);

    /** Encodes a state that has passed {@link #checkState}. */
    byte[] encodeCheckedState(S state);
  }

  /** A codec that checks what it decodes by encoding it again. */
  public interface Rewriting<S, M> extends Canonical<S, M> {

    /** Returns a copy that reuses its buffers, so only one thread at a time may use it. */
    Codec<S, M> forOneThread();

    /** Returns the codec without that check, which bytes that it has just written don't need. */
    Codec<S, M> forOwnBytes();

    /** Returns whether the value's encoding is exactly {@code bytes}. */
    <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes);
  }
}
