package cutline.runtime.channel;

import cutline.runtime.DialFailure;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event that another thread posts to a process's {@link Mailbox}: news from a connection, or a
 * task.
 */
public sealed interface Mail {

  record Connected(Session session, String peer) implements Mail {}

  record DialFailed(String peer, DialFailure failure) implements Mail {}

  record Greeted(Session session, Hello hello) implements Mail {}

  record Refused(Session session, Refusal refusal) implements Mail {}

  /** {@code last} is the last acknowledgement; {@code null} if none has arrived. */
  record Arrived(
      Session session,
      List<Numbered> entries,
      SequenceSet acknowledged,
      @Nullable Acknowledgement last)
      implements Mail {}

  record Numbered(Entry entry, long digest, int bytes) {}

  record Closed(Session session) implements Mail {}

  record Task(Runnable action, Consumer<Exception> failed) implements Mail {}
}
