package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.servers.KafkaBroker;
import cutline.services.ServiceRow.RelayRight;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("cutline.servers.PostgresCluster#isInstalled")
class ServiceTest extends ServiceFixture {

  @Test
  void messagesWaitForAServiceThatHasNotStartedYet() throws Exception {
    String[] texts = IntStream.range(0, 40).mapToObj(i -> "t" + i).toArray(String[]::new);
    DataSource early = database("early");
    Service first = start("early", early);
    send(early, "late", texts);
    await()
        .atMost(TIMEOUT)
        .until(() -> read(early, "SELECT key FROM cutline.outbox WHERE number > 0").size() == 40);
    first.close();
    // As after a restore, the new instance finds messages that already have numbers, and must still
    // send them.
    start("early", early);
    send(early, "early", "ready");
    awaitEffects(early, "ready");
    DataSource late = database("late");
    start("late", late);
    awaitEffects(late, texts);
  }

  @Test
  void aMessageIsAcceptedOnlyAfterAllItsPredecessors() throws Exception {
    DataSource database = database("order");
    Service service = idle("order", database);
    Receiver receiver = receiver(service, database);
    List<ConsumerRecord<String, byte[]>> records =
        List.of(
            numbered(1, 100, 0, "first"),
            numbered(2, 200, checksum(100), "second"),
            numbered(3, 300, checksum(100, 201), "after another second"),
            numbered(3, 300, checksum(101, 200), "after another first"),
            numbered(3, 300, checksum(200, 100), "after another order"));
    for (ConsumerRecord<String, byte[]> record : records) {
      take(database, receiver, record, null);
    }
    awaitEffects(database, "first", "second");
  }

  private static void take(
      DataSource database,
      Receiver receiver,
      ConsumerRecord<String, byte[]> record,
      @Nullable String reason)
      throws Exception {
    Envelope.Numbered numbered = (Envelope.Numbered) Objects.requireNonNull(Envelope.of(record));
    new Database(database)
        .handling(connection -> {
          receiver.take(connection, record, numbered, reason);
          return numbered;
        });
  }

  private static Receiver receiver(Service service, DataSource source) {
    Database database = new Database(source);
    return new Receiver(
        service,
        database,
        new Cuts(service, database),
        ServiceTest::store,
        new Retries(service::warn));
  }

  @Test
  void aMessageIsSetAsideEvenIfTheDatabaseCannotStoreItsCharacters() throws Exception {
    assertThat(setAside(database("characters"), "a\0b \u0141")).isEqualTo("a?b \u0141 a?b \u0141");
    assertThat(setAside(database("latin", "ENCODING LATIN1"), "a\0b \u00fc \u0141"))
        .isEqualTo("a?b \u00fc ? a?b \u00fc ?");
  }

  private static String setAside(DataSource database, String text) throws Exception {
    Receiver receiver = receiver(idle("characters", database), database);
    take(database, receiver, numbered(1, 100, 0, text), text);
    take(database, receiver, numbered(2, 200, checksum(100), text), null);
    List<String> stored =
        read(database, "SELECT key || ' ' || reason FROM cutline.set_aside ORDER BY id");
    assertThat(stored.getLast()).endsWith("an earlier message with the same key was set aside");
    return stored.getFirst();
  }

  @Test
  void aSenderMayHaveAClockThatIsHoursAhead() throws Exception {
    Service service = idle("ahead", database("ahead"));
    service.broker().create(service.epoch(), "ahead");
    long later = System.currentTimeMillis() + Duration.ofHours(2).toMillis();
    String topic = Broker.topic(service.epoch(), "ahead");
    try (KafkaProducer<String, byte[]> producer = service.broker().producer()) {
      RecordMetadata sent =
          producer.send(new ProducerRecord<>(topic, 0, later, "key", new byte[0])).get();
      assertThat(sent.timestamp()).isLessThan(later);
    }
  }

  /** PgBouncer's users often choose this mode. */
  @Test
  void theDriverMayUseTheSimpleProtocol() throws Exception {
    database("simple");
    DataSource simple = Servers.POSTGRES.database("simple?preferQueryMode=simple");
    start("simple", simple);
    send(simple, "simple", "one", "two");
    awaitEffects(simple, "one", "two");
  }

  @Test
  void ordinaryRolesMayHandleMessages() throws Exception {
    assertThat(
            read(
                database("hardened"),
                "SELECT has_function_privilege('public', 'cutline.unfinished()', 'EXECUTE')"))
        .containsExactly("t");
  }

  /** The first confirmation may have been lost. */
  @Test
  void aRepeatedMessageIsConfirmedAgain() throws Exception {
    DataSource database = database("repeated");
    Service service = idle("repeated", database);
    Confirmations confirmations = new Confirmations(service, new Database(database));
    ConsumerRecord<String, byte[]> first = numbered(1, 100, 0, "first");
    take(database, receiver(service, database), first, null);
    assertThat(confirmations.isRepeated(first)).isFalse();
    confirmations.received(new ChannelName("sender", 0));
    MockProducer<String, byte[]> producer =
        new MockProducer<>(true, null, new StringSerializer(), new ByteArraySerializer());
    confirmations.sendIfDue(producer);
    assertThat(producer.history()).hasSize(1);
    assertThat(confirmations.isRepeated(numbered(2, 200, checksum(100), "second"))).isFalse();
    assertThat(confirmations.isRepeated(first)).isTrue();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          confirmations.sendIfDue(producer);
          assertThat(producer.history()).hasSize(2);
        });
  }

  private static ConsumerRecord<String, byte[]> numbered(
      long number, long sentAt, long previous, String text) {
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>("topic", 0, number, text, text.getBytes(StandardCharsets.UTF_8));
    Envelope envelope = new Envelope.Numbered("sender", number, sentAt, previous, 0, 0, "text");
    record.headers().add(Envelope.HEADER, envelope.bytes());
    return record;
  }

  @Test
  void aMessageWhoseNumberWasLostGetsTheSameOneAgain() throws Exception {
    DataSource database = database("failover");
    Service service = idle("failover", database);
    Relay relay = new Relay(service, new Database(database), "test");
    relay.load();
    send(database, "other", "one");
    new Database(database).transaction(relay::number);
    // Simulate a failover to a standby server that lacks the last commit.
    execute(database, "UPDATE cutline.outbox SET partition = NULL, number = NULL");
    execute(database, "DELETE FROM cutline.sent");
    assertThatThrownBy(() -> new Database(database).transaction(relay::number)).isNotNull();
    relay.load();
    new Database(database).transaction(relay::number);
    assertThat(read(database, "SELECT number FROM cutline.outbox")).containsExactly("1");
  }

  @Test
  void aMessageFromASlowTransactionIsNotSkipped() throws Exception {
    DataSource database = database("slow");
    Horizon horizon = new Horizon();
    try (Connection slow = database.getConnection()) {
      slow.setAutoCommit(false);
      Service.send(slow, "other", message("slow", "slow"));
      send(database, "other", "quick");
      assertThat(look(database, horizon)).containsExactly(2L);
      for (int i = 0; i < 5; i++) {
        assertThat(look(database, horizon)).isEmpty();
      }
      slow.commit();
    }
    assertThat(look(database, horizon)).containsExactly(1L);
    // The relay soon ignores rows with old ids. But if the outbox is replaced, ids start from 1
    // again, and the relay must find the new rows.
    await().atMost(TIMEOUT).until(() -> look(database, horizon).isEmpty() && horizon.id() == 2);
    execute(database, "CREATE TABLE copy (LIKE cutline.outbox INCLUDING ALL)");
    execute(database, "DROP TABLE cutline.outbox; ALTER TABLE copy RENAME TO outbox");
    execute(database, "ALTER TABLE outbox SET SCHEMA cutline");
    send(database, "other", "again");
    assertThat(look(database, horizon)).containsExactly(1L);
  }

  private long now;

  /**
   * Simulates the passing of a second, searches for new messages, numbers them, and returns their
   * ids.
   */
  private List<Long> look(DataSource database, Horizon horizon) throws Exception {
    now += Duration.ofSeconds(1).toNanos();
    return new Database(database)
        .transaction(connection -> {
          List<Outbox.Row> found = Outbox.unnumbered(connection, horizon, now);
          List<Outbox.Row> numbered = new ArrayList<>();
          for (Outbox.Row row : found) {
            numbered.add(new Outbox.Row(row.id(), row.channel(), row.id(), 0, 0, row.message(), 0));
          }
          Outbox.number(connection, numbered);
          return found.stream().map(Outbox.Row::id).toList();
        });
  }

  @Test
  void anIdleServiceHardlyUsesItsDatabase() throws Exception {
    DataSource database = database("idle");
    start("idle", database);
    start("idle", Servers.POSTGRES.database("idle"));
    send(database, "idle", "one");
    awaitEffects(database, "one");
    long seconds = 10;
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          long before = transactions(database);
          Thread.sleep(Duration.ofSeconds(seconds));
          return transactions(database) - before < 10 * seconds;
        });
  }

  private static long transactions(DataSource database) throws Exception {
    String sql =
        "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()";
    return Long.parseLong(read(database, sql).getFirst());
  }

  /** Another instance may have joined again before this one has noticed the failover. */
  @Test
  void messagesThatWereLostInAFailoverAreReadAgain() throws Exception {
    DataSource sender = database("sends");
    DataSource receiver = database("fails-over");
    start("sends", sender);
    start("fails-over", receiver);
    sendInOrder(sender, "one");
    awaitEffects(receiver, "one");
    execute(receiver, "CREATE TABLE standby AS TABLE cutline.received");
    sendInOrder(sender, "two");
    await()
        .atMost(TIMEOUT)
        .until(() -> read(sender, "SELECT 1 FROM cutline.sent WHERE deleted = 2").size() == 1);
    execute(
        receiver,
        """
        DELETE FROM effect WHERE what = 'two';
        DELETE FROM cutline.received;
        INSERT INTO cutline.received TABLE standby;
        DELETE FROM cutline.topic;
        UPDATE cutline.service SET id = gen_random_uuid()
        """);
    sendInOrder(sender, "three");
    awaitEffects(receiver, "one", "two", "three");
  }

  private static void sendInOrder(DataSource sender, String text) throws Exception {
    new Database(sender)
        .transaction(connection -> {
          Service.send(connection, "fails-over", message("key", text));
          return text;
        });
  }

  @Test
  void commitsAreDurableEvenIfTheDatabaseDefaultsToAsynchronousOnes() throws Exception {
    DataSource database = database("lazy");
    execute(database, "ALTER DATABASE lazy SET synchronous_commit = off");
    assertThat(read(Servers.POSTGRES.database("lazy"), "SHOW synchronous_commit"))
        .containsExactly("on");
  }

  @Test
  @Tag("long")
  void theStatusShowsAReceiverThatKeepsRestarting() throws Exception {
    DataSource database = database("restarts");
    execute(database, "ALTER TABLE cutline.topic RENAME TO missing");
    Service service = start("restarts", database);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(service.status().blocked()).contains("cutline.topic"));
    execute(database, "ALTER TABLE cutline.missing RENAME TO topic");
    send(database, "restarts", "one");
    awaitEffects(database, "one");
    await().atMost(TIMEOUT).until(() -> service.status().blocked() == null);
  }

  /** Otherwise, the copies would fill a slow network, and confirmations would come even later. */
  @Test
  @Tag("long")
  void largeMessagesAreSentAgainLaterThanSmallOnes() throws Exception {
    DataSource source = database("large");
    Service service = start("large", source);
    service.broker().create(service.epoch(), "absent");
    new Database(source)
        .transaction(connection -> {
          Service.send(connection, "absent", new Message("", "0", new byte[850_000]));
          Service.send(connection, "absent", new Message("", "1", new byte[1]));
          return null;
        });
    TopicPartition large = new TopicPartition(Broker.topic(service.epoch(), "absent"), 0);
    TopicPartition small = new TopicPartition(large.topic(), 1);
    try (KafkaConsumer<String, byte[]> consumer = service.broker().consumer("none")) {
      Map<TopicPartition, Long> copies =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> consumer.endOffsets(List.of(large, small)),
                  ends -> ends.getOrDefault(small, 0L) >= 3);
      assertThat(copies.get(large)).isEqualTo(1);
    }
  }

  /** Another instance may still reach Kafka, and must make the service's cuts. */
  @Test
  @Tag("long")
  void anIdleInstanceThatCannotReachKafkaGivesUpTheRightToRelay() throws Exception {
    DataSource source = database("cut-off");
    Database database = new Database(source);
    try (KafkaBroker own = new KafkaBroker()) {
      closeLater(Service.start("cut-off", source, own.settings(), ServiceFixture::store));
      await().atMost(TIMEOUT).until(() -> ServiceRow.state(database).isActive());
      own.kill();
      await()
          .atMost(TIMEOUT)
          .during(RelayRight.TERM.multipliedBy(3))
          .until(() ->
              read(source, "SELECT 1 FROM cutline.service WHERE relay_until > now()").isEmpty());
    }
  }

  @Test
  void anInstanceThatCannotReachKafkaDoesNotTakeTheRightToRelay() throws Exception {
    DataSource source = database("no-kafka");
    idle("no-kafka", source);
    execute(source, "UPDATE cutline.service SET relay_until = '-infinity'");
    Database database = new Database(source);
    Broker away =
        new Broker(
            Map.of(
                "bootstrap.servers", "127.0.0.1:1",
                "request.timeout.ms", 100,
                "default.api.timeout.ms", 100));
    Service service = new Service("no-kafka", database, away, ServiceFixture::store);
    assertThatThrownBy(new Relay(service, database, "away")::run)
        .hasRootCauseInstanceOf(TimeoutException.class);
    assertThat(read(source, "SELECT relay FROM cutline.service")).containsExactly("test");
  }

  @Test
  void anInstanceRefusesTheDatabaseOfAnotherService() throws Exception {
    Service service = idle("mine", database("mine"));
    DataSource other = database("theirs");
    idle("theirs", other);
    assertThatThrownBy(
            () -> take(other, receiver(service, other), numbered(1, 100, 0, "not for them"), null))
        .hasMessageContaining("the database of theirs");
  }

  @Test
  void aMessageThatCannotBeSentIsRefusedAtOnce() throws Exception {
    DataSource database = database("caller");
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(true);
      assertThatThrownBy(() -> Service.send(connection, "other", message("", "")))
          .isInstanceOf(IllegalStateException.class);
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> Service.send(connection, "no such name", message("", "")))
          .hasMessageContaining("name must consist of");
      connection.rollback();
      Message large = message("€".repeat(Service.MAX_BYTES / 3), "1");
      assertThatThrownBy(() -> Service.send(connection, "other", large))
          .hasMessageContaining("too large");
    }
  }

  @Test
  void anInstanceWithInvalidSettingsLetsAnotherOneRelay() throws Exception {
    DataSource database = database("canary");
    // Simulate a crashed instance whose clock was ahead, so that its right to relay seems to last
    // another hour.
    execute(
        database,
        "UPDATE cutline.service SET relay = 'gone', relay_until = now() + interval '1 hour'");
    Service first = start("canary", database);
    send(database, "canary", "one");
    awaitEffects(database, "one");
    first.close();
    String relay = "SELECT relay FROM cutline.service";
    List<String> before = read(database, relay);
    Map<String, Object> invalid = new HashMap<>(Servers.KAFKA.settings());
    invalid.put("compression.type", "never");
    closeLater(Service.start("canary", database, invalid, ServiceTest::store));
    await().atMost(TIMEOUT).until(() -> !read(database, relay).equals(before));
    start("canary", database);
    send(database, "canary", "two");
    awaitEffects(database, "one", "two");
  }

  @Test
  void aNewServiceJoinsTheNewestEpochInWhichServicesHaveStarted() throws Exception {
    long epoch = newEpoch();
    RestoredServices.restart(Servers.KAFKA.settings(), Map.of(), "a restore that was given up");
    assertThat(idle("newcomer", database("newcomer")).epoch()).isEqualTo(epoch);
  }

  @Test
  void aRepeatedRestoreStartsANewEpochIfAServiceHasRun() throws Exception {
    Map<String, ?> kafka = Servers.KAFKA.settings();
    Map<String, DataSource> databases = Map.of("hasty", database("hasty"));
    long epoch = RestoredServices.restart(kafka, databases, "1.17");
    assertThat(RestoredServices.restart(kafka, databases, "1.17")).isEqualTo(epoch);
    new Broker(kafka).create(epoch, "hasty");
    assertThat(RestoredServices.restart(kafka, databases, "1.17")).isGreaterThan(epoch);
  }

  /** With the statements in docs/restore.md. */
  @Test
  void aServiceCanMoveToTheEpochOfTheOthers() throws Exception {
    DataSource others = database("others");
    long epoch = start("others", others).epoch();
    newEpoch();
    DataSource database = database("astray");
    Service astray = start("astray", database);
    send(database, "astray", "one");
    awaitEffects(database, "one");
    send(database, "others", "two");
    astray.close();
    execute(
        database,
        "UPDATE cutline.service SET epoch = %d, joined = NULL, announced = 0, cut = 0"
            .formatted(epoch));
    execute(database, "DELETE FROM cutline.topic");
    start("astray", database);
    send(database, "astray", "three");
    awaitEffects(others, "two");
    awaitEffects(database, "one", "three");
  }

  @Test
  @Tag("long")
  void deletedTopicsAreRecreated() throws Exception {
    DataSource database = database("topics");
    Service service = start("topics", database);
    send(database, "topics", "before");
    awaitEffects(database, "before");
    long epoch = service.epoch();
    Map<String, DataSource> databases = Map.of("topics", database);
    try (Admin admin = Admin.create(Map.copyOf(Servers.KAFKA.settings()));
        ServiceSnapshots snapshots = new ServiceSnapshots(Servers.KAFKA.settings(), databases)) {
      snapshots.take(true);
      admin
          .deleteTopics(List.of(Broker.topic(epoch, "topics"), Broker.controlTopic(epoch)))
          .all()
          .get();
    }
    send(database, "topics", "after");
    awaitEffects(database, "before", "after");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          try (ServiceSnapshots snapshots =
              new ServiceSnapshots(Servers.KAFKA.settings(), databases)) {
            assertThat(snapshots.take(true).reasons()).isEmpty();
          }
        });
  }
}
