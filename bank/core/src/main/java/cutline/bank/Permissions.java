package cutline.bank;

import cutline.bank.wire.Refused;
import cutline.bank.wire.Request;
import cutline.runtime.Identity;
import cutline.runtime.MalformedException;
import cutline.runtime.Untrusted;
import cutline.runtime.Warning;
import cutline.runtime.node.ControlConnection;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

final class Permissions implements ControlConnection.Handler {

  interface Requests {

    void answer(ControlConnection connection, Request request) throws MalformedException;

    void closed(ControlConnection connection);
  }

  /**
   * The maximum number of commands that are logged per client per second. Commands that need the
   * highest role are always logged.
   */
  private static final int MAX_LOGGED = 10;

  private final String process;
  private final MemberListener log;
  private final InstantSource clock;
  private final Requests requests;
  private final Map<Identity, Integer> written = new HashMap<>();
  private Instant second = Instant.MIN;

  Permissions(String process, MemberListener log, InstantSource clock, Requests requests) {
    this.process = process;
    this.log = log;
    this.clock = clock;
    this.requests = requests;
  }

  @Override
  public void received(ControlConnection connection, byte[] message) throws MalformedException {
    Request request = read(connection, message);
    if (request != null) {
      requests.answer(connection, request);
    }
  }

  @Override
  public void closed(ControlConnection connection) {
    requests.closed(connection);
  }

  private @Nullable Request read(ControlConnection connection, byte[] message) throws MalformedException {
    Request request = BankMessages.request(message);
    Identity identity = connection.identity();
    Role needed = role(request);
    if (identity == null || needed == Role.VIEW) {
      return request;
    }
    String who = "%s (%s)".formatted(identity, connection.remote());
    if (needed.isHeldBy(identity)) {
      write(identity, needed, who, words(request));
      return request;
    }
    String reason = "%s lacks the %s role".formatted(identity, needed.word());
    log.warning(
        new Warning(
            Warning.Kind.REFUSED,
            "%s refused %s, who asked to %s: %s".formatted(process, who, words(request), reason)));
    BankMessages.send(
        connection, BankMessages.refused(Refused.Code.NOT_PERMITTED, reason, subject(request)));
    return null;
  }

  private synchronized void write(Identity identity, Role needed, String who, String what) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    if (!now.equals(second)) {
      second = now;
      written.clear();
    }
    int count = written.merge(identity, 1, Integer::sum);
    if (count <= MAX_LOGGED || needed == Role.ADMINISTER) {
      String more =
          count == MAX_LOGGED
              ? " (further commands within the same second might not be logged)"
              : "";
      log.commandGiven("%s %s: %s asked to %s%s".formatted(now, process, who, what, more));
    }
  }

  private static Role role(Request request) {
    return switch (request.getKindCase()) {
      case INQUIRY, OBSERVE, RETRIEVE_SNAPSHOT, KIND_NOT_SET -> Role.VIEW;
      case START, PAUSE, INIT_SNAPSHOT -> Role.OPERATE;
      case INIT_BRANCH, RESTORE_SNAPSHOT -> Role.ADMINISTER;
    };
  }

  private static String words(Request request) {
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

  static String subject(Request request) {
    return switch (request.getKindCase()) {
      case INIT_SNAPSHOT -> request.getInitSnapshot().getRequest();
      case RESTORE_SNAPSHOT -> request.getRestoreSnapshot().getRequest();
      default -> request.getRetrieveSnapshot().getSnapshot();
    };
  }
}
