package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.ForgottenReply;
import cutline.api.ForgottenRequest;
import cutline.api.GlobalSnapshot;
import cutline.api.GlobalSnapshot.InFlight;
import cutline.api.KeyReusedException;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.Request;
import cutline.runtime.RequestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests from clients and to services, on the real runtime in virtual time. */
class RequestsTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Codec<Integer, String> CODEC = Codec.json(Integer.class, String.class);

  private final Set<String> failing = new HashSet<>();
  private final Set<String> rejected = new HashSet<>();
  private final List<String> attempts = new ArrayList<>();
  private TestSystem<Integer, String> system = new TestSystem<>(CODEC);
  private TestNode<Integer, String, Desk> a = add("A");
  private TestNode<Integer, String, Desk> b = add("B");

  /**
   * Counts requests. It replies to "now" at once, and never to "never". It passes any other request
   * on to the service, and replies with the answer.
   */
  final class Desk implements Application<Integer, String> {
    private int handled;

    @Override
    public void onRequest(String key, String request, Context<String> context) {
      handled++;
      if (request.equals("now")) {
        context.reply(key, "reply " + handled);
        context.reply(key, "too late");
      } else if (!request.equals("never")) {
        context.request("bank", key, key + " " + request);
      }
      if (rejected.contains(request)) {
        throw new IllegalStateException("rejected");
      }
    }

    @Override
    public void deliver(String from, String message, Context<String> context) {
      if (rejected.contains(message)) {
        throw new IllegalStateException("rejected");
      }
      String key = message.split(" ", -1)[0];
      if (from.equals("bank")) {
        context.keyedState("answers", Integer.class).merge(key, 1, Integer::sum);
        context.reply(key, message);
      } else {
        context.request("bank", key, message);
      }
    }

    @Override
    public Integer capture() {
      return handled;
    }

    @Override
    public void restore(Integer state) {
      handled = state;
    }
  }

  private TestNode<Integer, String, Desk> add(String name) {
    return system.add(name, Desk::new).service("bank", 2, Duration.ofSeconds(5), this::bank);
  }

  private String bank(String id, String request, Duration age) throws IOException {
    attempts.add(id);
    if (failing.contains(request) || failing.contains("all")) {
      throw new IOException("down for " + age);
    }
    return request + " done";
  }

  private String ask(String key, String request) {
    return a.request(key, request, MINUTE).join();
  }

  private List<String> forgotten() {
    return a.forgotten().stream().map(Request::message).sorted().toList();
  }

  @Test
  void aRepeatGetsTheFirstReplyUntilItExpires() {
    a.keepReplies(Duration.ofHours(1));
    assertThat(ask("k", "now")).isEqualTo("reply 1");
    a.restart();
    system.advance(Duration.ofMinutes(59));
    assertThat(ask("k", "now")).isEqualTo("reply 1");
    assertThatThrownBy(() -> ask("k", "other"))
        .isInstanceOf(KeyReusedException.class)
        .hasMessageContaining("that request stands");
    system.advance(Duration.ofMinutes(8));
    assertThat(ask("k", "now")).isEqualTo("reply 2");
  }

  @Test
  void allOfManyRepliesExpire() {
    for (int i = 0; i < 2_500; i++) {
      ask("k" + i, "now");
    }
    system.advance(Duration.ofDays(61));
    for (int i = 0; i < 2_500; i++) {
      ask("k" + i, "now");
    }
    assertThat(a.state()).isEqualTo(5_000);
  }

  @Test
  void anUnansweredRequestStaysUntilItsReply() {
    assertThatThrownBy(() -> ask("k", "never")).hasCauseInstanceOf(OutcomeUnknownException.class);
    var lost = a.request("k", "never", MINUTE);
    a.restart();
    assertThatThrownBy(lost::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    system.advance(Duration.ofDays(30));
    assertThatThrownBy(() -> ask("k", "other")).isInstanceOf(KeyReusedException.class);
    var waiting = List.of(a.request("k", "never", MINUTE), a.request("k", "never", MINUTE));
    a.run((_, context) -> context.reply("k", "at last"));
    assertThat(waiting.stream().map(CompletableFuture::join)).containsOnly("at last");
    assertThat(a.state()).isEqualTo(1);
  }

  @Test
  void aFailedHandlerLeavesNoTrace() {
    rejected.addAll(List.of("pay", "now"));
    assertThatThrownBy(() -> ask("k", "pay")).hasMessage("rejected");
    assertThatThrownBy(() -> ask("k", "now")).hasMessage("rejected");
    system.advance(MINUTE);
    assertThat(attempts).isEmpty();
    assertThat(ask("k", "other")).isEqualTo("k other done");
  }

  @Test
  void invalidKeysAndNamesAreRefused() {
    for (String key : List.of("", "a b", "é", "k".repeat(201))) {
      assertThatThrownBy(() -> ask(key, "now")).hasMessageContaining("1 to 200 ASCII");
    }
    assertThatThrownBy(() -> ask("k", "x".repeat(56 * 1024))).hasMessageContaining("maximum");
    assertThatThrownBy(() -> a.run((_, context) -> context.request("B", "k", "m")))
        .hasMessage("A has no service 'B', only [bank]");
    assertThatThrownBy(() -> a.keyedState("\u007freplies", String.class))
        .hasMessageContaining("reserved");
    a.crash();
    a.service("B", 1, MINUTE, this::bank);
    assertThatThrownBy(a::restart).hasMessageContaining("a service and a node are both named B");
  }

  @Test
  void aFailingRequestHoldsUpNoOtherAndPausesLonger() {
    for (int i = 0; i < 10; i++) {
      failing.add("bad" + i + " pay");
      var _ = a.request("bad" + i, "pay", MINUTE);
    }
    Instant start = system.now();
    assertThat(ask("good", "pay")).isEqualTo("good pay done");
    assertThat(system.now()).isEqualTo(start);
    system.advance(Duration.ofMinutes(10));
    assertThat(attempts.stream().filter(id -> id.startsWith("bad0."))).hasSizeBetween(15, 30);
    failing.clear();
    system.advance(MINUTE);
    assertThat(a.keyedState("answers", Integer.class).values()).hasSize(11).containsOnly(1);
  }

  @Test
  void aSnapshotListsBothKindsAndARestoreResumesThem() {
    failing.add("all");
    var _ = a.request("k", "pay", MINUTE);
    GlobalSnapshot<Integer, String> snapshot = b.snapshot();
    assertThat(snapshot.unanswered())
        .extracting(Request::node, Request::service, Request::id, Request::message)
        .containsExactly(
            tuple("A", null, "k", "pay"), tuple("A", "bank", attempts.getFirst(), "k pay"));
    assertThat(snapshot.keyedStateNames("A")).isEmpty();
    failing.clear();
    assertThat(ask("k", "pay")).isEqualTo("k pay done");
    var cutShort = a.request("other", "never", MINUTE);
    b.restore(snapshot.id());
    assertThatThrownBy(cutShort::join).cause().hasMessageContaining("restored");
    assertThat(ask("k", "pay")).isEqualTo("k pay done");
    assertThat(new HashSet<>(attempts)).hasSize(1);
    assertThat(forgotten()).isEmpty();
  }

  @Test
  void aRestoreListsWhatItForgetsUntilItIsMadeAgainOrSettled() {
    String empty = a.snapshot().id();
    ask("ann", "pay");
    failing.add("bob pay");
    var _ = a.request("bob", "pay", MINUTE);
    system.advance(Duration.ofDays(3));
    a.restore(empty);
    a.restart();
    assertThat(forgotten()).containsExactly("ann pay", "bob pay");
    ask("ann", "pay");
    system.advance(Duration.ofDays(100));
    ForgottenRequest<String> bob = a.forgottenRequests().findAny().orElseThrow();
    assertThat(bob.message()).isEqualTo("bob pay");
    assertThat(bob.answer()).isNull();
    a.run((_, context) -> context.settle(bob, "bob pay refunded"));
    assertThat(forgotten()).isEmpty();
    assertThatThrownBy(() -> a.run((_, context) -> context.settle(bob, "twice")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("made again, or settled");
    attempts.clear();
    assertThat(ask("bob", "pay")).isEqualTo("bob pay refunded");
    assertThat(attempts).isEmpty();
  }

  @Test
  void aRestoreListsTheRepliesThatItForgets() {
    String empty = a.snapshot().id();
    ask("ann", "now");
    ask("bob", "pay");
    a.restore(empty);
    assertThat(a.forgottenReplies())
        .extracting(ForgottenReply::key, ForgottenReply::reply)
        .containsExactly(tuple("ann", "reply 1"), tuple("bob", "bob pay done"));
    assertThat(a.forgottenRequests()).map(ForgottenRequest::answer).containsExactly("bob pay done");
    ask("ann", "now");
    assertThat(a.forgottenReplies()).map(ForgottenReply::key).containsExactly("bob");
  }

  @Test
  void aKeyAloneFindsItsReply() {
    ask("k", "now");
    assertThat(a.awaitReply("k", MINUTE).join()).isEqualTo("reply 1");
    var _ = a.request("open", "never", MINUTE);
    var waiting = a.awaitReply("open", MINUTE);
    a.run((_, context) -> context.reply("open", "at last"));
    assertThat(waiting.join()).isEqualTo("at last");
    assertThatThrownBy(() -> a.awaitReply("unknown", MINUTE)).hasMessageContaining("no request");
  }

  @Test
  void aLongKeyForAServiceStillGivesAShortId() {
    String key = "k".repeat(200);
    a.run((_, context) -> {
      context.request("bank", key + "-charge", "same");
      context.request("bank", key + "-refund", "same");
    });
    system.deliver();
    assertThat(attempts).hasSize(2).doesNotHaveDuplicates().allMatch(id -> id.length() == 233);
  }

  @Test
  void aRestoreListsTheRequestsToAServiceThatCameAndWent() {
    system = new TestSystem<>(CODEC);
    a = system.add("A", Desk::new);
    String before = a.snapshot().id();
    a.crash();
    a.service("bank", 1, MINUTE, this::bank).restart();
    ask("ann", "pay");
    a.crash();
    a.settings = RequestSettings.defaults();
    a.restart();
    a.restore(before);
    assertThat(forgotten()).containsExactly("ann pay");
  }

  @Test
  void noOtherInitiatorsSnapshotKeepsTheRecordsForGood() {
    system = new TestSystem<>(CODEC);
    a = system.add("A", Desk::new);
    b = system.add("B", Desk::new);
    List<String> old = new ArrayList<>(List.of(b.snapshot().id()));
    a.crash();
    a.service("bank", 1, MINUTE, this::bank).restart();
    old.add(b.snapshot().id());
    for (int i = 0; i < 17; i++) {
      var _ = a.snapshot();
    }
    system.deliver();
    old.forEach(id -> assertThatThrownBy(() -> b.restore(id)).isInstanceOf(RefusedException.class));
  }

  /** Restores go backward and forward, so the history is a tree. */
  @Test
  void exactlyTheRequestsThatTheStateLacksAreForgotten() {
    for (int seed = 0; seed < 10; seed++) {
      system = new TestSystem<>(CODEC);
      a = add("A");
      Random random = new Random(seed);
      List<String> snapshots = new ArrayList<>(List.of(a.snapshot().id()));
      Set<String> made = new TreeSet<>();
      for (int step = 0; step < 60; step++) {
        int choice = random.nextInt(10);
        if (choice < 6) {
          String key = "k" + random.nextInt(20);
          made.add(key + " pay");
          ask(key, "pay");
        } else if (choice == 6 && snapshots.size() < 16) {
          snapshots.add(a.snapshot().id());
        } else if (choice == 7) {
          a.restart();
        } else {
          a.restore(snapshots.get(random.nextInt(snapshots.size())));
        }
        Set<String> lacking = new TreeSet<>(made);
        a.keyedState("answers", Integer.class)
            .keySet()
            .forEach(key -> lacking.remove(key + " pay"));
        assertThat(forgotten())
            .as("seed %d, step %d", seed, step)
            .containsExactlyElementsOf(lacking);
      }
    }
  }

  @Test
  void aRejectedAnswerIsBlockedLikeAMessage() {
    system.tolerateExceptions();
    rejected.add("k pay done");
    var reply = a.request("k", "pay", MINUTE);
    system.deliver();
    GlobalSnapshot<Integer, String> snapshot = b.snapshot();
    assertThat(snapshot.inFlight()).containsExactly(new InFlight<>("bank", "A", "k pay done"));
    assertThat(snapshot.unanswered()).extracting(Request::id).containsExactly("k");
    assertThat(reply).isNotDone();
    rejected.clear();
    b.restore(snapshot.id());
    assertThat(ask("k", "pay")).isEqualTo("k pay done");
    assertThat(attempts).hasSize(1);
  }

  @Test
  void anHeirFinishesConvertedRequestsWithTheirIds(@TempDir Path directory) throws IOException {
    assertThat(ask("both", "now")).isEqualTo("reply 1");
    var _ = b.request("both", "now", MINUTE);
    var _ = b.request("old", "now", MINUTE);
    failing.add("all");
    var _ = b.request("k", "pay", MINUTE);
    Path file = directory.resolve("snapshot");
    a.snapshot()
        .without("B", "A", Integer::sum)
        .convert(CODEC, state -> state, message -> message + "!")
        .save(file);
    failing.clear();
    Instant now = system.now();
    system = new TestSystem<>(CODEC);
    a = add("A");
    system.startFrom(file, now);
    assertThat(ask("old", "anything")).isEqualTo("reply 2!");
    assertThat(ask("k", "pay!")).isEqualTo("k pay! done");
    assertThat(new HashSet<>(attempts)).hasSize(1);
    assertThat(a.state()).isEqualTo(4);
  }

  private void startFrom(GlobalSnapshot<Integer, String> snapshot, Path directory)
      throws IOException {
    snapshot.save(directory.resolve("first"));
    GlobalSnapshot.load(directory.resolve("first"), CODEC).save(directory.resolve("second"));
    Instant now = system.now();
    system = new TestSystem<>(CODEC);
    a = add("A");
    b = add("B");
    system.startFrom(directory.resolve("second"), now);
  }

  @Test
  void aNewSystemHasTheRepliesAndListsOfItsSnapshot(@TempDir Path directory) throws IOException {
    String empty = a.snapshot().id();
    List.of("lost", "settled").forEach(key -> ask(key, "pay"));
    a.restore(empty);
    var settled = a.forgottenRequests().toList().getLast();
    a.run((_, context) -> context.settle(settled, "settled pay refunded"));
    for (int i = 0; i < 1_500; i++) {
      ask("k" + i, "now");
    }
    GlobalSnapshot<Integer, String> snapshot = b.snapshot();
    ask("later", "now");
    startFrom(snapshot, directory);
    attempts.clear();
    for (int i = 0; i < 1_500; i++) {
      assertThat(ask("k" + i, "now")).isEqualTo("reply " + (i + 1));
    }
    assertThatThrownBy(() -> a.awaitReply("later", MINUTE)).isInstanceOf(RefusedException.class);
    assertThat(a.forgottenRequests())
        .map(ForgottenRequest::answer)
        .containsExactly("lost pay done");
    assertThat(ask("settled", "pay")).isEqualTo("settled pay refunded");
    assertThat(ask("lost", "pay")).isEqualTo("lost pay done");
    assertThat(attempts).isEmpty();
  }

  @Test
  void leavingRepliesOutTakesACall(@TempDir Path directory) throws IOException {
    ask("old", "now");
    system.advance(MINUTE);
    Instant between = system.now();
    ask("new", "now");
    GlobalSnapshot<Integer, String> snapshot = b.snapshot();
    a.crash();
    assertThatThrownBy(() -> snapshot.save(directory.resolve("failed")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the replies that A keeps are unavailable");
    snapshot.withoutJournal().save(directory.resolve("bare"));
    a.restart();
    startFrom(snapshot.withoutRepliesBefore(between), directory);
    assertThat(ask("new", "now")).isEqualTo("reply 2");
    assertThat(ask("old", "now")).isEqualTo("reply 3");
  }

  @Test
  void damagedRepliesInAFileAreNoticed(@TempDir Path directory) throws IOException {
    ask("k", "now");
    Path file = directory.resolve("snapshot");
    a.snapshot().save(file);
    byte[] whole = Files.readAllBytes(file);
    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= 4;
      Files.write(file, damaged);
      assertThatThrownBy(() -> GlobalSnapshot.load(file, CODEC))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(file.toString());
    }
  }

  @Test
  void anHeirInheritsAKnownKeyOnlyWithTheSameReply() {
    ask("same", "now");
    b.request("same", "now", MINUTE).join();
    assertThat(a.snapshot().without("B", "A", Integer::sum).states()).containsOnlyKeys("A");
    ask("first", "now");
    assertThat(ask("other", "now")).isNotEqualTo(b.request("other", "now", MINUTE).join());
    assertThatThrownBy(() -> a.snapshot().without("B", "A", Integer::sum))
        .hasMessageContaining("B and A both have the request 'other'");
  }

  @Test
  void anEditThatWouldMisdirectAnAnswerIsRefused(@TempDir Path directory) {
    ask("paid", "pay");
    var _ = b.request("paid", "now", MINUTE);
    assertThatThrownBy(() -> a.snapshot().without("B", "A", Integer::sum))
        .hasMessageContaining("B and A both have the request 'paid'");
    failing.add("all");
    a.run((_, context) -> context.request("bank", "k", "k"));
    var moved = a.snapshot().withKeyedState("A", "answers", Integer.class, Map.of());
    assertThatThrownBy(() -> moved.save(directory.resolve("snapshot")))
        .hasMessageContaining("it has unanswered requests");
  }

  @Test
  @Tag("long")
  void aFullServiceSlowsItsSendersAndRecovers() {
    system.maxCalls(1_000_000);
    failing.add("all");
    b.run((_, context) -> {
      for (int i = 0; i < 65_536; i++) {
        context.request("bank", "k" + i, "k" + i);
      }
    });
    assertThatThrownBy(() -> b.request("more", "pay", MINUTE))
        .hasMessage("the service bank is full: it has not answered 65536 requests");
    a.run((_, context) -> context.send("B", "relayed"));
    system.advance(Duration.ofMillis(100));
    assertThatThrownBy(() -> a.run((_, context) -> context.send("B", "refused")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("a channel that is full");
    failing.clear();
    system.advance(MINUTE);
    a.run((_, context) -> context.send("B", "accepted"));
    system.deliver();
    assertThat(b.keyedState("answers", Integer.class).values()).hasSize(65_538).containsOnly(1);
  }

  @Test
  void messagesToItselfAreOrderedAndTakeEffectOnce() {
    Consumer<Scenario<String, String>> setUp =
        scenario -> {
          var node =
              scenario
                  .system()
                  .add(
                      "A",
                      () ->
                          new Actor((message, context) -> {
                            var counts = context.keyedState("counts", Integer.class);
                            assertThat("" + counts.merge("got", 1, Integer::sum))
                                .isEqualTo(message);
                          }));
          scenario.system().add("B", Actor::new);
          scenario.includeRestores();
          scenario.workload(
              10,
              _ ->
                  node.run((_, context) -> {
                    for (int i = 0; i < 3; i++) {
                      var counts = context.keyedState("counts", Integer.class);
                      context.send(context.name(), "" + counts.merge("sent", 1, Integer::sum));
                    }
                  }));
          scenario.always(
              "sent is received or in flight",
              snapshot -> {
                var counts = snapshot.keyedState("A", "counts", Integer.class);
                return counts.getOrDefault("sent", 0)
                    == counts.getOrDefault("got", 0) + snapshot.inFlight().size();
              });
          scenario.atEnd("all have arrived", snapshot -> snapshot.inFlight().isEmpty());
        };
    assertThat(TestSystem.explore(Actor.CODEC, 1, 30, setUp).snapshotsWithMessages()).isPositive();
  }

  @Test
  void aFailedCallSendsNothingToItself() {
    assertThatThrownBy(() ->
            a.run((_, context) -> {
              context.send("A", "k");
              assertThat(context.backlog("A")).isEqualTo(1);
              throw new IllegalStateException("undone");
            }))
        .hasMessage("undone");
    system.deliver();
    assertThat(a.<Integer>call((_, context) -> context.backlog("A"))).isZero();
    assertThat(attempts).isEmpty();
  }
}
