package cutline.bank.member;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Observe;
import cutline.bank.wire.Pause;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreSnapshot;
import cutline.bank.wire.RetrieveSnapshot;
import cutline.bank.wire.Start;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.Endpoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PermissionsTest {

  private static final List<Request> LOOKING =
      List.of(
          Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build(),
          Request.newBuilder().setObserve(Observe.getDefaultInstance()).build(),
          Request.newBuilder().setRetrieveSnapshot(RetrieveSnapshot.getDefaultInstance()).build());
  private static final List<Request> OPERATING =
      List.of(
          Request.newBuilder().setStart(Start.getDefaultInstance()).build(),
          Request.newBuilder().setPause(Pause.newBuilder().setPaused(true)).build(),
          Request.newBuilder().setInitSnapshot(InitSnapshot.newBuilder().setRequest("r")).build());
  private static final List<Request> ADMINISTERING =
      List.of(
          Request.newBuilder().setInitBranch(InitBranch.newBuilder().setTotal(4_000)).build(),
          Request.newBuilder()
              .setRestoreSnapshot(RestoreSnapshot.newBuilder().setRequest("r").setSnapshot("A.1.7"))
              .build());

  private final List<String> written = new ArrayList<>();
  private final List<Reply> replies = new ArrayList<>();
  private final List<Request> allowed = new ArrayList<>();
  private final Permissions permissions =
      new Permissions(
          "A",
          new MemberCallbacks() {
            @Override
            public void commandGiven(String line) {
              written.add(line);
            }

            @Override
            public void warning(Warning warning) {
              written.add("warning: " + warning.sentence());
            }
          },
          () -> Instant.parse("2026-11-20T10:18:00.5Z"),
          new Permissions.Handler() {
            @Override
            public void answer(ControlConnection connection, Request request) {
              allowed.add(request);
            }

            @Override
            public void closed(ControlConnection connection) {}
          });

  private void ask(@Nullable Identity identity, Request request) throws MalformedException {
    new Endpoint(permissions)
        .accepted(new Proven(identity))
        .received(ControlConnection.frame(request.toByteArray()));
  }

  private void assertMay(Set<String> roles, List<Request> requests, boolean may)
      throws MalformedException {
    for (Request request : requests) {
      allowed.clear();
      replies.clear();
      ask(new Identity(Set.of("bob"), roles), request);
      assertThat(allowed).isEqualTo(may ? List.of(request) : List.of());
      assertThat(replies).hasSize(may ? 0 : 1);
    }
  }

  @Test
  void eachRoleIncludesTheLowerOnes() throws MalformedException {
    assertMay(Set.of(), LOOKING, true);
    assertMay(Set.of("view", "something else"), OPERATING, false);
    assertMay(Set.of("view"), ADMINISTERING, false);
    assertMay(Set.of("operate"), LOOKING, true);
    assertMay(Set.of("operate"), OPERATING, true);
    assertMay(Set.of("operate"), ADMINISTERING, false);
    assertMay(Set.of("administer"), OPERATING, true);
    assertMay(Set.of("administer"), ADMINISTERING, true);
  }

  @Test
  void withoutAuthenticationEveryCommandIsAllowed() throws MalformedException {
    ask(null, ADMINISTERING.getLast());
    assertThat(allowed).hasSize(1);
    assertThat(written).isEmpty();
  }

  @Test
  void commandsAreLoggedWithTimeAndClient() throws MalformedException {
    ask(new Identity(Set.of("bob"), Set.of("administer")), ADMINISTERING.getLast());
    ask(new Identity(Set.of("eve"), Set.of()), ADMINISTERING.getLast());
    ask(new Identity(Set.of("eve"), Set.of()), LOOKING.getFirst());
    assertThat(written)
        .containsExactly(
            "2026-11-20T10:18:00Z A: bob (somewhere) asked to restore A.1.7",
            "warning: A refused eve (somewhere), who asked to restore A.1.7: eve lacks the"
                + " administer role");
    assertThat(replies.getFirst().getRefused())
        .isEqualTo(
            Refused.newBuilder()
                .setCode(Refused.Code.NOT_PERMITTED)
                .setReason("eve lacks the administer role")
                .setSubject("r")
                .build());
  }

  @Test
  void aFloodOfCommandsDoesNotFillTheLog() throws MalformedException {
    for (int i = 0; i < 100; i++) {
      ask(new Identity(Set.of("bob"), Set.of("administer")), OPERATING.getFirst());
    }
    ask(new Identity(Set.of("bob"), Set.of("administer")), ADMINISTERING.getLast());
    ask(new Identity(Set.of("eve"), Set.of("operate")), OPERATING.getFirst());
    assertThat(allowed).hasSize(102);
    assertThat(written).hasSize(12);
    assertThat(written.get(9))
        .contains("bob")
        .endsWith(" (further commands within the same second might not be logged)");
    assertThat(written.get(10)).endsWith("bob (somewhere) asked to restore A.1.7");
    assertThat(written.getLast()).contains("eve");
  }

  private final class Proven implements Connection {

    private final @Nullable Identity identity;

    Proven(@Nullable Identity identity) {
      this.identity = identity;
    }

    @Override
    public void send(List<byte[]> frames) {
      try {
        for (byte[] frame : frames) {
          replies.add(BankReplies.parse(ControlConnection.message(frame)));
        }
      } catch (MalformedException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public @Nullable Identity identity() {
      return identity;
    }

    @Override
    public void limitUnread(int bytes) {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public void close() {}

    @Override
    public String remote() {
      return "somewhere";
    }
  }
}
