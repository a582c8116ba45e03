package cutline.operations.remote;

import cutline.bank.archive.RecordJson;
import cutline.bank.config.Member;
import cutline.bank.wire.OpenSnapshot;
import cutline.bank.wire.Status;
import cutline.operations.TransportProtocol;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What {@code cutline status --json} prints. The names of the fields belong to the format {@code
 * cutline.status/2} (docs/formats.md).
 */
public record StatusJson(
    String schema, String bank, long total, String transport, List<MemberStatus> members) {

  record MemberStatus(
      String name,
      String host,
      int port,
      String state,
      @Nullable Long balance,
      @Nullable Long sent,
      @Nullable Long received,
      @Nullable Integer blocked,
      @Nullable Long connected,
      @Nullable Integer peers,
      @Nullable List<String> openSnapshots,
      @Nullable String reason,
      @Nullable String check) {

    static MemberStatus of(Member member, BankStatus status) {
      Status reply = status.statuses().get(member.name());
      return new MemberStatus(
          member.name(),
          member.host(),
          member.port(),
          reply == null ? "unreachable" : BankStatus.state(reply),
          get(reply, Status::getBalance),
          get(reply, Status::getSent),
          get(reply, Status::getReceived),
          get(reply, BankStatus::blocked),
          get(reply, BankStatus::connected),
          get(reply, Status::getPeersCount),
          get(reply, known -> known.getOpenList().stream().map(OpenSnapshot::getSnapshot).toList()),
          status.reasons().get(member.name()),
          reply == null ? null : check(reply));
    }

    private static @Nullable String check(Status reply) {
      return switch (reply.getCheck()) {
        case UNREPORTED -> null;
        case PASSED -> "passed";
        case STALE -> "stale";
        case WAITING, UNRECOGNIZED -> "waiting";
      };
    }

    private static <T> @Nullable T get(@Nullable Status reply, Function<Status, T> what) {
      return reply == null ? null : what.apply(reply);
    }
  }

  public static String line(BankStatus status) {
    return RecordJson.line(
        new StatusJson(
            "cutline.status/2",
            status.bank().id(),
            status.bank().total(),
            TransportProtocol.of(status.bank().order()).word(),
            status.bank().members().stream()
                .map(member -> MemberStatus.of(member, status))
                .toList()));
  }
}
