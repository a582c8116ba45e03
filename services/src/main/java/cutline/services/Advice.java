package cutline.services;

/**
 * Sentences that tell an administrator why {@link Membership} has refused a database, and what to
 * do.
 */
final class Advice {

  static final String RESTORED =
      ". If you have restored all services from a backup, run \"cutline backup restore\" to finish";

  static final String LOST_DATA =
      "this database has lost its newest data"
          + RESTORED
          + ". After a failover, run \"cutline backup accept-loss\" with this system's services.json to see what is lost, and to continue without it";

  static final String UNKNOWN_URL =
      "this database may be a copy: its server has changed or restarted, and the service has never used the URL ";

  static final String TEST_COPY =
      ". Check the database's URL. If this database is a test copy, give it its own Kafka cluster, delete any Cutline topics in the test cluster, and"
          + " run \"UPDATE cutline.service SET joined = NULL, cluster = 'ID', stopped = NULL\" once in the copy, with that cluster's id";

  static final String REPLICA =
      "this database seems to be a replica of the one that the service uses: check the database's URL";

  static final String CHOOSE =
      "\"UPDATE cutline.service SET joined = 'chosen', id = DEFAULT, stopped = NULL\"";

  static final String WAY_OUT =
      TEST_COPY
          + ". If it should replace the other database, stop everything that uses the other database,"
          + " make sure that this one has all its data, including the schema cutline and its sequences, and run "
          + CHOOSE
          + " in this one";

  static final String TOPIC_EXISTS =
      " already uses another database, or its topic was created in advance. Only if no service with this name has ever run in this Kafka cluster,"
          + " give the topic the settings from docs/services.md,"
          + " and run \"UPDATE cutline.service SET joined = 'chosen', id = DEFAULT, control = 'none', stopped = NULL\"."
          + " Otherwise, that statement could make the service handle old messages again";

  static final String EMPTY_SCHEMA =
      "the cutline schema in this database is new, so the service would handle its old messages again."
          + " Stop the application, save any rows in cutline.outbox, replace the schema with the one from the previous database,"
          + " and send the saved messages with cutline.send. If you are starting over without the service's old data,"
          + " run \"UPDATE cutline.service SET control = 'none', stopped = NULL\" and \"cutline backup accept-loss\" instead."
          + " The service may then handle old messages again";

  private Advice() {}
}
