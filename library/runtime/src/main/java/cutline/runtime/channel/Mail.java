package cutline.runtime.channel;

import cutline.runtime.Trigger;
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
 * An event that another thread posts to a process's {@link Mailbox}: something from a connection,
 * or a call.
 */
public sealed interface Mail {

  /** Something has happened at the start or the end of a connection. */
  sealed interface ConnectionEvent extends Mail {
    boolean isProbe();
  }

  record DialFailed(String peer, DialFailure failure, boolean isProbe) implements ConnectionEvent {}

  sealed interface SessionEvent extends ConnectionEvent {
    Session session();

    @Override
    default boolean isProbe() {
      return session().isProbe();
    }
  }

  record Connected(Session session, String peer) implements SessionEvent {}

  record Greeted(Session session, Hello hello) implements SessionEvent {}

  record Refused(Session session, Refusal refusal) implements SessionEvent {}

  record Closed(Session session) implements SessionEvent {}

  /**
   * A batch of entries and acknowledgements from one connection. {@code last} is the last
   * acknowledgement; {@code null} if none has arrived.
   */
  record Arrived(
      Session session,
      List<Numbered> entries,
      SequenceSet acknowledged,
      @Nullable Acknowledgement last)
      implements Mail {}

  /** An entry that has arrived, with its {@link LogDigest} and the size of its frame. */
  record Numbered(Entry entry, long digest, int bytes) {}

  /**
   * A call to run on the process's thread.
   *
   * @param trigger the client's request that the call handles, if any
   * @param failed receives the call's refusal, or the exception for which it was undone
   * @param crashed runs if the call stops the process with an {@link Error}
   */
  record Call(
      CallAdmission.Need need,
      @Nullable Trigger trigger,
      Runnable action,
      Consumer<Exception> failed,
      Runnable crashed)
      implements Mail {}

  /** Work of the process's own, such as noting a service's answer. It is no transaction. */
  record Task(Runnable work) implements Mail {}
}
