package cutline.runtime.channel;

import cutline.runtime.network.DialFailure;
import cutline.runtime.process.status.CallAdmission;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event that another thread posts to a process's {@link Mailbox}: news from a connection, or a
 * call.
 */
public sealed interface Mail {

  /** Something has happened at the start or the end of a connection. */
  sealed interface News extends Mail {
    boolean isQuestion();
  }

  record DialFailed(String peer, DialFailure failure, boolean isQuestion) implements News {}

  sealed interface SessionNews extends News {
    Session session();

    @Override
    default boolean isQuestion() {
      return session().isQuestion();
    }
  }

  record Connected(Session session, String peer) implements SessionNews {}

  record Greeted(Session session, Hello hello) implements SessionNews {}

  record Refused(Session session, Refusal refusal) implements SessionNews {}

  record Closed(Session session) implements SessionNews {}

  /** {@code last} is the last acknowledgement; {@code null} if none has arrived. */
  record Arrived(
      Session session,
      List<Numbered> entries,
      SequenceSet acknowledged,
      @Nullable Acknowledgement last)
      implements Mail {}

  record Numbered(Entry entry, long digest, int bytes) {}

  /**
   * A call to run on the process's thread.
   *
   * @param failed receives the call's refusal, or the exception for which it was undone
   * @param crashed runs if the call stops the process with an {@link Error}
   */
  record Call(
      CallAdmission.Need need, Runnable action, Consumer<Exception> failed, Runnable crashed)
      implements Mail {}
}
