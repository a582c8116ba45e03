package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS, SASL and ACLs on one prefix only, beside another team that never holds still. */
@Tag("long")
class SharedClusterIT {

  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  @TempDir private Path directory;

  @Test
  void theAclsInTheDocsAreEnough() throws Exception {
    Fixture.requireClientPrograms();
    Fixture app = new Fixture();
    try (KafkaCluster kafka = securedCluster();
        Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()));
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.address(), "transactional.id", "other"),
                new StringSerializer(),
                new StringSerializer())) {
      admin
          .createTopics(
              Stream.of("shop-orders", "other")
                  .map(name -> new NewTopic(name, 1, (short) 1))
                  .toList())
          .all()
          .get();
      producer.initTransactions();
      producer.beginTransaction();
      for (String name : List.of("shop-orders", "other")) {
        producer.send(new ProducerRecord<>(name, "unfinished")).get();
        admin
            .alterConsumerGroupOffsets(
                name, Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(0)))
            .all()
            .get();
      }
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("other", "open")).get();

      allow(admin, ResourceType.TOPIC, "shop-", AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
      allow(admin, ResourceType.GROUP, "shop-", AclOperation.DESCRIBE);
      String source =
          json(
              kafka,
              Fixture.postgres().url(app.name, PostgresCluster.BACKUP),
              "${env:KAFKA_PASSWORD}");
      Child.startWith(Map.of("KAFKA_PASSWORD", "secret"), "take", source, app.directory)
          .assertSucceeds();
      assertThat(Check.of(Configuration.parse(source), BackupMethod.DUMP).failures())
          .singleElement()
          .asString()
          .contains("Authentication failed");
      Backup backup = Backup.list(app.directory).getFirst();
      assertThat(backup.manifest().groups()).containsExactly("shop-orders");

      // The operator may not create or delete topics, so an administrator empties this one.
      admin
          .deleteRecords(
              Map.of(new TopicPartition("shop-orders", 0), RecordsToDelete.beforeOffset(-1)))
          .all()
          .get();
      Files.writeString(directory.resolve("password"), "secret");
      Configuration target =
          Configuration.parse(
              json(
                  kafka,
                  Fixture.postgres().url(app.copy, PostgresCluster.SUPERUSER),
                  "${directory:%s:password}".formatted(directory)));
      assertThatThrownBy(() -> backup.restore(target, Trust.SIGNED, _ -> {}))
          .hasMessageEndingWith("Write on topic shop-orders");
      allow(admin, ResourceType.TOPIC, "shop-", AclOperation.WRITE);
      allow(admin, ResourceType.GROUP, "shop-", AclOperation.READ);
      allow(admin, ResourceType.TRANSACTIONAL_ID, "cutline-restore-shop-", AclOperation.WRITE);
      backup.restore(target, Trust.SIGNED, app.said::add);
      assertThat(app.said)
          .contains("Restored and verified 1 record, and the positions of 1 group.");

      allow(
          admin,
          ResourceType.CLUSTER,
          "kafka-cluster",
          AclOperation.DESCRIBE); // Shows the other group's name.
      assertThat(
              Backup.take(target, app.directory, BackupMethod.DUMP, _ -> {}).manifest().inFlight())
          .isOne();
    }
  }

  private KafkaCluster securedCluster() throws Exception {
    List<String> keytool =
        new ArrayList<>(List.of(Path.of(Child.JAVA).resolveSibling("keytool").toString()));
    keytool.addAll(
        List.of(
            "-genkeypair -keyalg EC -dname CN=kafka -ext san=ip:127.0.0.1 -keystore tls.p12 -storepass secret"
                .split(" ", -1)));
    new Child(PostgresCluster.program(keytool).directory(directory.toFile()).start())
        .assertSucceeds();
    return new KafkaCluster(
        1,
        """
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECOND:SASL_SSL,CONTROLLER:PLAINTEXT
        ssl.keystore.location=%s/tls.p12
        ssl.keystore.password=secret
        sasl.enabled.mechanisms=PLAIN
        listener.name.second.plain.sasl.jaas.config=%s user_operator="secret";
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        """
            .formatted(directory, LOGIN));
  }

  private String json(KafkaCluster kafka, String url, String password) {
    return Fixture.json(
        Map.of("shop", url),
        """
        , 'topics': ['shop-.*'], 'exclude': {'hiddenGroups': true},
        'kafka': {'bootstrap.servers': '127.0.0.1:%d', 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN',
          'ssl.truststore.location': '%s/tls.p12', 'ssl.truststore.password': 'secret',
          'sasl.jaas.config': '%s username=operator password=\\'%s\\';'}
        """
            .formatted(kafka.secondPort(), directory, LOGIN, password));
  }

  private static void allow(
      Admin admin, ResourceType type, String prefix, AclOperation... operations) throws Exception {
    for (AclOperation operation : operations) {
      AclBinding rule =
          new AclBinding(
              new ResourcePattern(type, prefix, PatternType.PREFIXED),
              new AccessControlEntry("User:operator", "*", operation, AclPermissionType.ALLOW));
      admin.createAcls(List.of(rule)).all().get();
      Fixture.until(() -> !admin.describeAcls(rule.toFilter()).values().get().isEmpty());
    }
  }
}
