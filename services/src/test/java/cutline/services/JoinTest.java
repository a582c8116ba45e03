package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.services.ServiceRow.RelayRight;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A join may be interrupted at any step, and its entry in the control topic may arrive late. */
@Tag("long")
class JoinTest extends ServiceFixture {

  /** A service whose threads don't run, so that a test can take their steps. */
  private static final class Member implements AutoCloseable {
    final Service service;
    final Database database;
    final ControlTopic control;
    final String topic;

    Member(String name, String changes) throws Exception {
      DataSource source = database(name);
      database = new Database(source);
      service = idle(name, source);
      topic = service.broker().controlId(service.epoch());
      control = new ControlTopic(service.broker(), service.epoch());
      execute(source, changes);
    }

    ServiceRow.Identity identity() throws Exception {
      return database.transaction(ServiceRow::identity);
    }

    Membership membership(ControlTopic own) throws Exception {
      return new Membership(service.name(), new RelayRight(database, "test"), own, identity());
    }

    /** Runs {@code event} when a chosen database has read the topic, but hasn't added its entry. */
    Membership interrupted(ThrowingCallable event) throws Exception {
      DataSource source =
          new PGSimpleDataSource() {
            private boolean hasRun;

            @Override
            public Connection getConnection() throws SQLException {
              if (!hasRun) {
                hasRun = true;
                assertThatCode(event).doesNotThrowAnyException();
              }
              return Servers.POSTGRES.database(service.name()).getConnection();
            }
          };
      RelayRight right = new RelayRight(new Database(source), "test");
      return new Membership(service.name(), right, control, identity());
    }

    void join() throws Exception {
      try (ControlTopic own = new ControlTopic(service.broker(), service.epoch())) {
        membership(own).join(topic);
      }
    }

    /** Adds an entry for a chosen database, and returns that database's new id. */
    String addChoice(String before, String server) throws Exception {
      String id = UUID.randomUUID().toString();
      control.add(
          ControlTopic.JOIN,
          "%s %s %s %s chosen address".formatted(service.name(), before, server, id));
      return id;
    }

    List<ControlTopic.Entry> entries() {
      return control.find(0, control.end(), entry -> entry.text().startsWith(service.name() + " "));
    }

    @Override
    public void close() {
      control.close();
    }
  }

  /** Returns the id with which the database is joining. */
  private static String beginJoin(Database database) throws Exception {
    String id = UUID.randomUUID().toString();
    String url = database.url();
    database.transaction(connection -> ServiceRow.beginJoin(connection, id, url));
    return id;
  }

  /** On a busy machine, an instance may lose the right to relay while it is joining. */
  @Test
  void severalInstancesCanJoinAtTheSameTime() throws Exception {
    try (Member member =
        new Member("instances", "UPDATE cutline.service SET joined = NULL, control = NULL")) {
      Callable<Boolean> join =
          () -> {
            try {
              member.join();
              return true;
            } catch (RelayRight.Lost e) {
              return false; // Another instance was faster.
            }
          };
      for (Future<Boolean> each : Threads.POOL.invokeAll(Collections.nCopies(4, join))) {
        each.get();
      }
      assertThat(ServiceRow.state(member.database).hasJoined()).isTrue();
    }
  }

  /** After a second entry and a crash, the first entry would seem to be a copy's. */
  @Test
  void aChosenDatabaseFinishesAnInterruptedJoin() throws Exception {
    try (Member member = new Member("chosen-once", CHOOSE)) {
      String id = member.addChoice(member.identity().id(), member.identity().server());
      member.join();
      assertThat(member.identity().id()).isEqualTo(id);
      assertThat(member.entries()).hasSize(1);
    }
  }

  @Test
  void aDatabaseIgnoresItsOwnEntryAndTheLateOneOfAFrozenInstance() throws Exception {
    try (Member member = new Member("late-choice", CHOOSE)) {
      ServiceRow.Identity was = member.identity();
      member.join();
      member.addChoice(was.id(), was.server() + "0"); // The server has restarted since.
      assertThat(member.entries()).hasSize(2);
      for (ControlTopic.Entry entry : member.entries()) {
        member.membership(member.control).react(entry); // Must not stop the service.
      }
    }
  }

  /** Otherwise, accept-loss would list the messages of the current database as lost. */
  @Test
  void aReplacedDatabaseIsRefusedAlthoughItHasReadFurtherInAnOldControlTopic() throws Exception {
    try (Member member =
        new Member(
            "replaced",
            "UPDATE cutline.service SET control = 'deleted', relay_read = 1000000000")) {
      member.addChoice("" + UUID.randomUUID(), "another/server");
      assertThatThrownBy(() -> member.membership(member.control).requireOwner(member.topic))
          .hasMessageContaining("has taken over");
    }
  }

  @Test
  void aFrozenInstanceDoesNotUndoALaterChoice() throws Exception {
    try (Member member = new Member("thawed", CHOOSE)) {
      member.addChoice(member.identity().id(), member.identity().server());
      Membership frozen = member.membership(member.control);
      member.database.transaction(connection -> Sql.update(connection, CHOOSE));
      assertThatThrownBy(() -> frozen.join(member.topic)).isInstanceOf(RelayRight.Lost.class);
      assertThat(member.identity().joined()).isEqualTo("chosen");
    }
  }

  /** The server restarts during one attempt to join, and the next attempt times out. */
  @Test
  void aDatabaseDoesNotStopForItsOwnEntryFromBeforeARestart() throws Exception {
    try (Member member = new Member("belated", CHOOSE)) {
      String first = beginJoin(member.database);
      beginJoin(member.database);
      ServiceRow.Identity own = member.identity();
      String crashed = own.server().split("/", 2)[0] + "/1"; // Only the start time differs.
      String late = "belated %s %s %s chosen address".formatted(own.id(), crashed, first);
      Membership overtaken = member.interrupted(() -> member.control.add(ControlTopic.JOIN, late));
      assertThatThrownBy(() -> overtaken.join(member.topic)).hasMessageContaining("Kafka late");
      assertThatThrownBy(() -> overtaken.react(member.entries().getFirst()))
          .hasMessageContaining("Kafka late");
      member.join();
      assertThat(ServiceRow.state(member.database).hasJoined()).isTrue();
    }
  }

  /** Another attempt couldn't succeed, because each choice counts only once. */
  @Test
  void aDatabaseStopsIfAnEarlierChoiceOverrulesItsOwn() throws Exception {
    try (Member member = new Member("two-choices", CHOOSE)) {
      member.addChoice(member.identity().id(), member.identity().server());
      String id = beginJoin(member.database);
      member.control.add(
          ControlTopic.JOIN,
          "two-choices earlier-choice earlier/server %s chosen address".formatted(id));
      assertThatThrownBy(member::join).isInstanceOf(Service.Stopped.class);
    }
  }

  @Test
  void aServiceDoesNotStopIfTheControlTopicIsDeletedJustBeforeItJoins() throws Exception {
    long epoch = newEpoch();
    try (Member member = new Member("cut-short", CHOOSE);
        Admin admin = member.service.broker().admin()) {
      member.addChoice("an-earlier-choice", "an/earlier-server");
      Membership membership =
          member.interrupted(() -> {
            admin.deleteTopics(List.of(Broker.controlTopic(epoch))).all().get();
            await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !member.service.broker().createControl(epoch).equals(member.topic));
          });
      assertThatThrownBy(() -> membership.join(member.topic)).isInstanceOf(KafkaException.class);
    }
  }

  @Test
  void aChosenDatabaseIsRefusedAfterALaterChoice() throws Exception {
    try (Member member = new Member("overruled", CHOOSE)) {
      member.addChoice(member.identity().id(), member.identity().server());
      member.addChoice("" + UUID.randomUUID(), "another/server");
      assertThatThrownBy(() -> member.membership(member.control).requireOwner(member.topic))
          .hasMessageContaining("has taken over");
    }
  }

  /** The copy stops, so the original must not. */
  @Test
  void anObjectionCountsAlthoughKafkaHasLostTheOriginalsEntry() throws Exception {
    try (Member member = new Member("objected", "UPDATE cutline.service SET id = DEFAULT")) {
      member.control.add(ControlTopic.OBJECTION, "objected 7 address");
      member.control.add(ControlTopic.JOIN, "objected before another/server id 7 address");
      member.membership(member.control).react(member.entries().getLast());
    }
  }

  @Test
  void aBackupTriesAgainIfItsJoinIsOvertaken() throws Exception {
    try (Member member =
            new Member(
                "outrun",
                "UPDATE cutline.service SET control = 'deleted', relay_until = '-infinity'");
        StandIn backup =
            new StandIn("outrun", member.database, member.service.broker(), member.topic)) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> member.entries().stream().anyMatch(e -> e.kind().equals(ControlTopic.CLAIM)));
      member.database.transaction(
          connection -> ServiceRow.set(connection, "accepted = accepted + 1"));
      assertThat(backup.await(System.nanoTime() + TIMEOUT.toNanos())).isNull();
      assertThat(backup.accepted()).isOne();
    }
  }

  @Test
  void aServiceResumesAfterItsDatabaseServerRestarts() throws Exception {
    DataSource database = database("restarted");
    start("restarted", database);
    awaitJoined(database);
    execute(database, FAKE_RESTART);
    send(database, "restarted", "one");
    awaitEffects(database, "one");
  }

  @Test
  void aServiceResumesAfterItsServerHasCrashedWhileItWasJoining() throws Exception {
    DataSource database = database("twice");
    Service service = start("twice", database);
    send(database, "twice", "one");
    awaitEffects(database, "one");
    service.close();
    execute(database, FAKE_RESTART + ", joining = ARRAY[gen_random_uuid()]");
    ServiceRow.Identity was = new Database(database).transaction(ServiceRow::identity);
    try (ControlTopic control = new ControlTopic(service.broker(), service.epoch())) {
      control.add(
          ControlTopic.JOIN,
          "twice %s %s %s 0 address".formatted(was.id(), was.joined(), was.joining().getFirst()));
    }
    assertThat(Losses.between(Servers.KAFKA.settings(), Map.of("twice", database)).list())
        .isEmpty();
    start("twice", database);
    send(database, "twice", "two");
    awaitEffects(database, "one", "two");
  }

  @Test
  void aServiceKnowsItsUrlAfterItsServerHasCrashedDuringItsFirstJoin() throws Exception {
    DataSource source = database("first-join");
    Database database = new Database(source);
    Broker broker = new Broker(Servers.KAFKA.settings());
    long epoch = new Service("first-join", database, broker, ServiceFixture::store).epoch();
    broker.createControl(epoch);
    String id = beginJoin(database);
    ServiceRow.Identity was = database.transaction(ServiceRow::identity);
    String crashed = was.server() + "0"; // The same database, but another start time.
    try (ControlTopic control = new ControlTopic(broker, epoch)) {
      control.add(
          ControlTopic.JOIN, "first-join %s %s %s new address".formatted(was.id(), crashed, id));
    }
    start("first-join", source);
    send(source, "first-join", "one");
    awaitEffects(source, "one");
  }
}
