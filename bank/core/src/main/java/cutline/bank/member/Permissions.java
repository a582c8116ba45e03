package cutline.bank.member;

import cutline.bank.protocol.BankReplies;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Request;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Identity;
import cutline.runtime.node.ControlConnection;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Passes on only the requests that the sender's {@link Role} allows, and logs who gave which
 * command. Without TLS, connections have no identity, and every request is allowed.
 */
public final class Permissions implements ControlConnection.Handler {

  /** Answers the requests that are allowed. Its methods must not block. */
  public interface Handler {

    void answer(ControlConnection connection, Request request) throws MalformedException;

    void closed(ControlConnection connection);
  }

  /**
   * The maximum number of commands that are logged per certificate per second. Commands that need
   * the highest role are always logged.
   */
  private static final int MAX_LOGGED = 10;

  private final String member;
  private final MemberCallbacks listener;
  private final InstantSource clock;
  private final Handler handler;
  private final Map<Identity, Integer> logged = new HashMap<>();
  private Instant second = Instant.MIN;

  public Permissions(
      String member, MemberCallbacks listener, InstantSource clock, Handler handler) {
    this.member = member;
    this.listener = listener;
    this.clock = clock;
    this.handler = handler;
  }

  @Override
  public void received(ControlConnection connection, byte[] message) throws MalformedException {
    Request request = permitted(connection, message);
    if (request != null) {
      handler.answer(connection, request);
    }
  }

  @Override
  public void closed(ControlConnection connection) {
    handler.closed(connection);
  }

  private @Nullable Request permitted(ControlConnection connection, byte[] message)
      throws MalformedException {
    Request request = BankRequests.parse(message);
    Identity identity = connection.identity();
    Role needed = role(request);
    if (identity == null || needed == Role.VIEW) {
      return request;
    }
    String who = "%s (%s)".formatted(identity, connection.remote());
    if (needed.isHeldBy(identity)) {
      audit(identity, needed, who, describe(request));
      return request;
    }
    String reason = "%s lacks the %s role".formatted(identity, needed.word());
    listener.warning(
        new Warning(
            Warning.Kind.REFUSED,
            "%s refused %s, who asked to %s: %s"
                .formatted(member, who, describe(request), reason)));
    BankReplies.send(
        connection,
        BankReplies.refused(Refused.Code.NOT_PERMITTED, reason, BankRequests.subject(request)));
    return null;
  }

  private synchronized void audit(Identity identity, Role needed, String who, String what) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    if (!now.equals(second)) {
      second = now;
      logged.clear();
    }
    int count = logged.merge(identity, 1, Integer::sum);
    if (count <= MAX_LOGGED || needed == Role.ADMINISTER) {
      String more =
          count == MAX_LOGGED
              ? " (further commands within the same second might not be logged)"
              : "";
      listener.commandGiven("%s %s: %s asked to %s%s".formatted(now, member, who, what, more));
    }
  }

  private static Role role(Request request) {
    return switch (request.getKindCase()) {
      case INQUIRY, OBSERVE, RETRIEVE_SNAPSHOT, KIND_NOT_SET -> Role.VIEW;
      case START, PAUSE, INIT_SNAPSHOT -> Role.OPERATE;
      case INIT_BRANCH, RESTORE_SNAPSHOT -> Role.ADMINISTER;
    };
  }

  private static String describe(Request request) {
    return switch (request.getKindCase()) {
      case START -> "start transfers";
      case PAUSE -> request.getPause().getPaused() ? "pause transfers" : "resume transfers";
      case INIT_SNAPSHOT -> "take a snapshot";
      case INIT_BRANCH -> "distribute $%,d".formatted(request.getInitBranch().getTotal());
      case RESTORE_SNAPSHOT ->
          "restore " + Untrusted.line(request.getRestoreSnapshot().getSnapshot());
      default -> "look";
    };
  }
}
