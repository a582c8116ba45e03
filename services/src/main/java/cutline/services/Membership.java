package cutline.services;

import static cutline.services.Join.CHOSEN;
import static cutline.services.Join.NEW;

import cutline.services.ControlTopic.Entry;
import cutline.services.ServiceRow.Identity;
import cutline.services.ServiceRow.RelayRight;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that only one database at a time acts for a service.
 *
 * <p>A copy of a database, such as a standby after a failover, has the same service name as the
 * original. Therefore, a database must join again whenever its server process has changed. After a
 * restart or a failover, the service still uses the same URL, so a database with another URL is
 * refused as a copy.
 *
 * <p>The same URL may still lead to a copy, for example in another network. So the database writes
 * a claim to the control topic and waits for objections. If another database is active under the
 * same name, the relay of that database raises an objection, and the new database stops before it
 * has received anything. If the other database was offline, it stops as soon as it finds the new
 * database's entry. If both databases join at the same time, only the first entry counts.
 */
final class Membership {

  /**
   * How long to wait for objections. An instance needs this time to replace a crashed relay and
   * then raise an objection.
   */
  private static final Duration OBJECTION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

  private final String service;
  private final Database database;
  private final RelayRight right;
  private final ControlTopic control;
  private Identity identity;

  Membership(String service, RelayRight right, ControlTopic control, Identity identity) {
    this.identity = identity;
    this.service = service;
    this.database = right.database();
    this.right = right;
    this.control = control;
  }

  /** Returns whether this is the database that joined, or a physical copy of that database. */
  private boolean isInPlace() {
    String joined = identity.joined();
    return joined == null
        || joined.equals(CHOSEN)
        || joined.split("/", 2)[0].equals(identity.server().split("/", 2)[0]);
  }

  static void recordUrl(Database database, boolean isBackup) throws Exception {
    String url = database.url();
    database.transaction(connection -> ServiceRow.addUrl(connection, url, isBackup));
  }

  /** Refuses a physical copy, even if the original is unable to object. */
  private void requireKnownUrl() throws Exception {
    String url = database.url();
    if (!identity.server().equals(identity.joined()) && !identity.urls().contains(url)) {
      throw stopped(
          Advice.UNKNOWN_URL
              + url
              + Advice.RESTORED
              + Advice.TEST_COPY
              + ". If it is the original, or the new primary after a failover, run"
              + " \"UPDATE cutline.service SET stopped = NULL, urls = array_prepend('%s', urls)\" in it"
                  .formatted(url.replace("'", "''")));
    }
  }

  /**
   * Resumes a service that stopped because of an unknown URL, if this instance's URL is known.
   * Returns whether it did.
   */
  static boolean resumeIfUrlIsKnown(Database database, @Nullable String stopped) throws Exception {
    if (stopped == null || !stopped.startsWith(Advice.UNKNOWN_URL)) {
      return false;
    }
    String url = database.url();
    String change = "stopped = NULL WHERE stopped = ? AND ? = ANY (urls)";
    return database.transaction(connection -> ServiceRow.set(connection, change, stopped, url)) > 0;
  }

  /**
   * Joins the other services. A service's topic is created after the service's first join, so an
   * existing topic means that a database has already joined under this name.
   *
   * @param topic the id of the control topic
   */
  void join(String topic) throws Exception {
    String before = identity.joined();
    boolean isChosen = CHOSEN.equals(before);
    boolean isKnown = control.hasTopicOf(service);
    boolean isSameKafka = topic.equals(identity.control());
    if ((isKnown || isSameKafka) && !isInPlace()) {
      throw copyRefused();
    }
    if ((isKnown || isSameKafka) && before != null && !isChosen) {
      requireKnownUrl();
    }
    if (isSameKafka && before != null && !isChosen) {
      requireNewestState();
    }
    long read = control.end();
    List<Entry> entries = entries(0, read);
    if (isChosen && !usesOfChoice(entries).allMatch(this::isOwn)) {
      throw stopped(
          "this database was copied after it was chosen, and the original or another copy started first"
              + Advice.WAY_OUT);
    }
    if (isChosenWithEmptySchema()) {
      throw stopped(Advice.EMPTY_SCHEMA);
    }
    Join owner = Join.owner(entries);
    if (owner != null && mayStore(owner)) {
      store(owner, topic); // An earlier run, or the server, crashed before this entry was stored.
      if (!owner.server().equals(identity.server())) {
        join(topic);
      }
      return;
    }
    boolean isOther = before != null && owner != null && !owner.id().equals(identity.id());
    boolean isLost = isOther && owner != null && isOlder(owner, topic);
    if (before == null && isKnown && owner == null) {
      throw stopped("service " + service + Advice.TOPIC_EXISTS + Advice.WAY_OUT);
    }
    if (before == null ? isKnown : !isChosen && isOther && !isLost) {
      throw belongsToAnother(topic);
    }
    String claim = before == null ? NEW : isChosen ? CHOSEN : "" + claim();
    String id = UUID.randomUUID().toString();
    String url = database.url();
    write(connection -> ServiceRow.beginJoin(connection, id, url));
    String replaced = isLost && !isChosen && owner != null ? owner.id() : identity.id();
    String text = words(replaced, identity.server(), id, claim, identity.address());
    long joined = control.add(ControlTopic.JOIN, text);
    control.requireEntry(joined);
    if (before != null && !isChosen) {
      readUpTo(joined, claim);
    }
    entries.addAll(entries(read, joined));
    if (entries.stream().noneMatch(entry -> entry.text().equals(text))) {
      throw new KafkaException("the control topic lost entries while this service was joining");
    }
    owner = Join.owner(entries);
    // On a busy machine, another instance may have joined with the same database in the meantime.
    if (owner != null && owner.server().equals(identity.server())) {
      store(owner, topic);
      return;
    }
    requireForeign(owner);
    throw belongsToAnother(topic);
  }

  /** A chosen database ignores its entries from before the choice. */
  private boolean mayStore(Join join) {
    return isOwn(join)
        && (!CHOSEN.equals(identity.joined()) || join.before().equals(identity.id()));
  }

  /** Throws if this is a late entry from this database, which the next run can store. */
  private void requireForeign(@Nullable Join owner) {
    if (owner != null && mayStore(owner)) {
      throw new IllegalStateException("an earlier attempt to join has reached Kafka late");
    }
  }

  private boolean isChosenWithEmptySchema() {
    return CHOSEN.equals(identity.joined())
        && identity.control() == null
        && control.hasTopicOf(service);
  }

  /** Choosing a database gives it a new id. Only one database may use that choice. */
  private Stream<Join> usesOfChoice(List<Entry> entries) {
    return entries.stream()
        .filter(entry -> entry.kind().equals(ControlTopic.JOIN))
        .map(Join::of)
        .filter(join -> join.claim().equals(CHOSEN) && join.before().equals(identity.id()));
  }

  private boolean isOwn(Join join) {
    return join.server().equals(identity.server()) || identity.joining().contains(join.id());
  }

  /**
   * This database has read its own entry. If the topic has only older ones, Kafka has lost the
   * entry in a crash.
   */
  private boolean isOlder(Join owner, String topic) {
    return topic.equals(identity.control()) && owner.number() <= identity.read();
  }

  private Service.Stopped stopped(String reason) {
    return new Service.Stopped(identity, reason);
  }

  /**
   * Throws if there has been a join, choice, restore or accepted loss since {@link #identity} was
   * read.
   */
  private <T> T write(Transactions.Work<T> change) throws Exception {
    return database.transaction(connection -> {
      ServiceRow.requireServer(connection, identity.server());
      String lock = "id = id WHERE %s = ?".formatted(ServiceRow.REVISION);
      if (ServiceRow.set(connection, lock, identity.revision()) == 0) {
        throw new RelayRight.Lost();
      }
      return change.in(connection);
    });
  }

  private Service.Stopped copyRefused() {
    return stopped(
        "this database is a copy of the database of service %s".formatted(service)
            + Advice.RESTORED
            + Advice.WAY_OUT);
  }

  /**
   * Throws an {@link IllegalStateException} if the service uses another database.
   *
   * @param topic the id of the control topic
   */
  void requireOwner(String topic) throws Exception {
    if (isChosenWithEmptySchema()) {
      throw new IllegalStateException(service + ": " + Advice.EMPTY_SCHEMA);
    }
    List<Entry> entries = entries(0, control.end());
    Join owner = Join.owner(entries);
    // Kafka may have lost the owner's entry.
    String joined = owner == null ? identity.joined() : owner.server();
    if (joined == null
        || (CHOSEN.equals(identity.joined()) && usesOfChoice(entries).findAny().isEmpty())
        || joined.equals(identity.server())) {
      return;
    }
    if (owner != null
        && !isOlder(owner, topic)
        && !owner.id().equals(identity.id())
        && !identity.joining().contains(owner.id())) {
      throw new IllegalStateException(
          "another database has taken over service %s: connect to %s instead"
                  .formatted(service, owner.address())
              + ". If this is that database, reset to an earlier state, run "
              + Advice.CHOOSE
              + " in it, start the service, and try again");
    }
    try {
      if (!isInPlace()) {
        throw copyRefused();
      }
      requireKnownUrl();
      requireNoOtherIsActive();
    } catch (Service.Stopped e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Asks for objections without raising any, because this database isn't going to join now. */
  private void requireNoOtherIsActive() throws Exception {
    long claim = addClaim();
    long until = System.nanoTime() + OBJECTION_TIMEOUT.toNanos();
    for (boolean isLast = false; !isLast; ) {
      // Sleep instead of polling, because a poll hangs if the clock is set back.
      Thread.sleep(POLL_TIMEOUT);
      isLast = System.nanoTime() - until >= 0; // Read once more, in case this process was paused.
      long end = control.requireEntry(claim);
      while (control.isBefore(end)) {
        for (Entry entry : control.read(POLL_TIMEOUT)) {
          stopIfObjection(entry, "" + claim);
        }
      }
    }
  }

  /** A service reports its part of a snapshot only after it has committed the snapshot's cut. */
  private void requireNewestState() throws Exception {
    Pattern newer = Pattern.compile("(\\d{1,18}) %s\n".formatted(service));
    List<Entry> parts =
        control.find(
            identity.cut(),
            control.end(),
            entry -> {
              Matcher part = newer.matcher(entry.text());
              return entry.kind().equals(ControlTopic.PART)
                  && part.lookingAt()
                  && Long.parseLong(part.group(1)) > identity.cut();
            });
    if (!parts.isEmpty()) {
      requireNoOtherIsActive(); // If this is an old copy, nothing is lost.
      right.renew(); // Fails if the loss has been accepted in the meantime.

      throw stopped(Advice.LOST_DATA);
    }
  }

  private void store(Join join, String topic) throws Exception {
    String url = database.url();
    identity =
        write(connection -> {
          ServiceRow.join(connection, join.id(), join.server(), topic, join.number());
          ServiceRow.addUrl(connection, url, false);
          return ServiceRow.identity(connection);
        });
  }

  private Service.Stopped belongsToAnother(String topic) {
    boolean hasMoved = identity.control() != null && !topic.equals(identity.control());
    return stopped(
        "service %s already uses another database".formatted(service)
            + (hasMoved
                ? ", or an instance has used this database with another Kafka cluster (compare the"
                    + " bootstrap.servers of all instances)"
                : "")
            + Advice.WAY_OUT);
  }

  /** Returns the entries that decide which database belongs to the service. */
  private List<Entry> entries(long after, long last) {
    return control.find(
        after,
        last,
        entry ->
            entry.text().startsWith(service + " ")
                && (entry.kind().equals(ControlTopic.JOIN)
                    || entry.kind().equals(ControlTopic.OBJECTION)));
  }

  private long addClaim() throws Exception {
    long claim = control.add(ControlTopic.CLAIM, words(identity.id(), identity.server()));
    control.requireEntry(claim); // Otherwise, we couldn't read the objections.
    control.seekAfter(claim);
    return claim;
  }

  private long claim() throws Exception {
    long claim = addClaim();
    long until = System.nanoTime() + OBJECTION_TIMEOUT.toNanos();
    do {
      react(control.read(POLL_TIMEOUT), "" + claim, Long.MAX_VALUE);
      right.renew(); // Fails if this process was frozen for too long.
    } while (System.nanoTime() - until < 0);
    return claim;
  }

  private void readUpTo(long number, String claim) throws Exception {
    while (control.isBefore(number)) {
      react(control.read(POLL_TIMEOUT), claim, number);
    }
  }

  /**
   * Like {@link Join#owner}, ignores objections after the join. Otherwise, both databases would
   * stop.
   */
  private void react(List<Entry> entries, String claim, long joined) throws Exception {
    for (Entry entry : entries) {
      if (entry.number() <= joined) {
        stopIfObjection(entry, claim);
      }
      react(entry);
    }
  }

  private void stopIfObjection(Entry entry, String claim) throws Exception {
    if (entry.kind().equals(ControlTopic.OBJECTION) && entry.text().startsWith(words(claim, ""))) {
      if (!database.transaction(ServiceRow::identity).server().equals(identity.server())) {
        // After a restart, a database objects to its own claim.
        throw new IllegalStateException(
            "the database of %s was restarted or replaced during the check for copies: try again. If this continues, check that its address leads to only one server"
                .formatted(service));
      }
      throw stopped(
          "another database is already active for service %s: %s"
                  .formatted(service, entry.text().split(" ", -1)[2])
              + Advice.WAY_OUT);
    }
  }

  /** Reads the entries added while no instance was relaying. Returns the last entry's number. */
  long catchUp() throws Exception {
    ServiceRow.Identity current = database.transaction(ServiceRow::identity);
    if (!current.server().equals(identity.server())) {
      throw ServiceRow.serverChanged();
    }
    long read = current.read();
    long end = control.end();
    control.seekAfter(Math.min(read, end));
    readUpTo(end, NEW);
    right.confirm(end);
    return end;
  }

  /**
   * Writes an objection if another database claims this service's name. Stops the service if
   * another database has taken over the name.
   */
  void react(Entry entry) throws Exception {
    if (!entry.text().startsWith(service + " ")
        || entry.text().startsWith(words(identity.id(), identity.server()))) {
      return;
    }
    if (entry.kind().equals(ControlTopic.CLAIM)
        && !entry.text().endsWith(" " + identity.server())) {
      right.renew();
      control.add(ControlTopic.OBJECTION, words("" + entry.number(), identity.address()));
    } else if (entry.kind().equals(ControlTopic.JOIN)) {
      Join join = Join.of(entry);
      if (!join.server().equals(identity.server())
          && join.equals(Join.owner(entries(0, control.end())))) {
        requireForeign(join);
        throw stopped(
            "another database has taken over service %s: %s".formatted(service, join.address())
                + Advice.WAY_OUT);
      }
    }
  }

  private String words(String... words) {
    return service + " " + String.join(" ", words);
  }
}
