package cutline.runtime.channel;

import cutline.runtime.network.DialFailure;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;

/** Handles the start and the end of one kind of connection: {@link Handshakes} or questions. */
public interface Opening {

  default void handle(Mail.News news, long now) {
    switch (news) {
      case Mail.Connected(Session session, String peer) -> connected(session, peer, now);
      case Mail.DialFailed failed -> dialFailed(failed.peer(), failed.failure(), now);
      case Mail.Greeted(Session session, Hello hello) -> greeted(session, hello, now);
      case Mail.Refused(Session session, Refusal refusal) -> refused(session, refusal, now);
      case Mail.Closed(Session session) -> closed(session, now);
    }
  }

  void connected(Session session, String peer, long now);

  void dialFailed(String peer, DialFailure failure, long now);

  void greeted(Session session, Hello hello, long now);

  void refused(Session session, Refusal refusal, long now);

  void closed(Session session, long now);
}
