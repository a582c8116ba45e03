package cutline.runtime.journal;

import static cutline.runtime.journal.MakingTable.NONE;
import static java.util.stream.Gatherers.windowFixed;

import com.google.protobuf.ByteString;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.saved.JournalChunk;
import cutline.runtime.saved.Making;
import cutline.runtime.saved.Settlement;
import cutline.runtime.store.StoreKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The requests to services, and their answers. A <i>making</i> is one request from the call that
 * makes it to its answer, so a poll that is made twice on purpose has two. If a restore forgets a
 * making, and the application makes the same request again, that is its <i>twin</i>. A twin
 * continues the making, with its id, its time and its answer.
 *
 * <p>Most makings are never forgotten, so they are only appended to a log, and only while there is
 * a snapshot. A restore moves the records that it forgets into the {@link MakingTable}, where they
 * can be found and changed. <b>Invariant:</b> after {@link #moveForgotten}, the state knows every
 * record in the log.
 */
public final class Makings {

  /**
   * A request to a service.
   *
   * @param number names the making
   * @param time when it was first made, in nanoseconds since 1970
   */
  public record Request(long number, String service, String id, ByteString message, long time) {}

  /** A listed request. {@code answer} is {@code null} if the journal has none. */
  public record Forgotten(Request request, @Nullable ByteString answer) {}

  /** Stands for the running program's codec. */
  public interface Identifier {

    /** Returns the id that it gives a stored request; {@code null} if it can't decode that. */
    @Nullable String id(String service, String key, ByteString message);
  }

  private final Timeline timeline;
  private final Retention retention;
  private final Log<Making> log;
  private final MakingTable table;

  /** The open makings that have a row, and for each, whether that has an answer. */
  private final Map<Long, Boolean> openRows = new HashMap<>();

  // The sizes of the table.
  private long rows;
  private long rowBytes;
  private long listed;

  Makings(JournalStore store, Timeline timeline, Retention retention) {
    this.timeline = timeline;
    this.retention = retention;
    table = new MakingTable(store, timeline);
    log =
        new Log<>(
            store,
            timeline,
            StoreKey.RECORDS,
            timeline.head().getRecordsBuilder(),
            JournalChunk.Builder::addRecords);
  }

  Log<Making> log() {
    return log;
  }

  MakingTable table() {
    return table;
  }

  long rows() {
    return rows;
  }

  long rowBytes() {
    return rowBytes;
  }

  long listed() {
    return listed;
  }

  private Fate fate(Making row) {
    return new Fate(row, timeline.known());
  }

  // What the application does.

  /** Records a request. The result has another id and time if the request is a twin. */
  public Request make(String service, String id, ByteString message, long time) {
    // The lower numbers are for the requests that have come from elsewhere.
    long number = Math.max(timeline.head().getLastMaking(), Ids.MAX_NUMBER) + 1;
    timeline.head().setLastMaking(number);
    Making twin = table.twin(Ids.hash(id));
    if (twin == null) {
      Request request = new Request(number, service, id, message, time);
      record(describe(Making.newBuilder(), request).build());
      return request;
    }
    Making made =
        twin.toBuilder().setMessage(message).addMade(timeline.position()).clearTwinHash().build();
    replace(twin, made);
    reopen(fate(made));
    timeline.changed(() -> openRows.remove(made.getNumber()));
    return request(made);
  }

  private void record(Making record) {
    if (timeline.hasSnapshots()) {
      log.append(record);
    }
  }

  /** Returns whether an open request has a recorded answer, so that nobody must ask its service. */
  public boolean hasAnswer(long number) {
    return openRows.getOrDefault(number, false);
  }

  /** Returns the answer of a request that {@link #hasAnswer}; {@code null} if it was dropped. */
  public @Nullable ByteString answer(long number) {
    return fate(table.get(number)).answer();
  }

  /**
   * Records that a request has been answered.
   *
   * @param answer the service's answer; {@code null} if the request has got its recorded one
   * @param isHeld whether the application hasn't accepted the answer yet. An operator may then drop
   *     or discard it, so the making gets a row
   */
  public void answered(Request request, @Nullable ByteString answer, boolean isHeld) {
    boolean hasRow = openRows.remove(request.number()) != null;
    if (answer != null && !isHeld && !hasRow) {
      recordAnswer(request.number(), answer);
      return;
    }
    change(
        request.number(),
        row -> {
          describe(row, request).addAnswered(timeline.position());
          return answer == null ? row : row.setAnswer(answer);
        });
  }

  /** Records a service's answer for the states that a restore may bring back. */
  public void recordAnswer(long number, ByteString answer) {
    record(Making.newBuilder().setNumber(number).setAnswer(answer).build());
  }

  /** Ends a listed request. A later twin gets {@code answer}. */
  public void settle(long number, String id, ByteString answer) {
    requireListed(number, id);
    change(number, row -> row.addSettlements(settlement(answer, retention.time())));
  }

  Settlement settlement(ByteString answer, long time) {
    return Settlement.newBuilder()
        .setPosition(timeline.position())
        .setAnswer(answer)
        .setTime(time)
        .setRunningTime(retention.runningTime())
        .build();
  }

  // What an operator does.

  /** Returns the listed requests, in the order in which they were made. */
  public Page<Forgotten> forgotten(long from) {
    if (listed == 0) {
      return new Page<>(List.of(), Page.END);
    }
    NavigableMap<Long, Making> page = table.page(from);
    List<Forgotten> found =
        page.values().stream()
            .filter(row -> fate(row).isListed())
            .map(row -> new Forgotten(request(row), row.hasAnswer() ? row.getAnswer() : null))
            .toList();
    return new Page<>(found, page.isEmpty() ? Page.END : page.lastKey() + 1);
  }

  /**
   * Returns the request of an answer that was held; {@code null} if the journal doesn't have it.
   */
  public @Nullable Request held(String service, long number) {
    Making row = rows == 0 || number <= 0 ? NONE : table.get(number);
    boolean wasHeld = row.getService().equals(service) && row.getAnsweredCount() > 0;
    return wasHeld && row.hasMessage() ? request(row) : null;
  }

  /** Returns whether a {@link #held} answer has been neither dropped nor discarded. */
  public boolean stands(long number, ByteString answer) {
    Fate fate = fate(table.get(number));
    return !isDropped(number) && fate.hasAnswer() && answer.equals(fate.answer());
  }

  /** Returns whether an operator has dropped a {@link #held} answer. */
  public boolean isDropped(long number) {
    return table.get(number).getIsDropped();
  }

  /**
   * Records that a {@link #held} answer must never be delivered. The request ends only now, so its
   * row stays as long as the snapshots that have the answer in flight.
   */
  public void drop(long number) {
    change(number, row -> row.setIsDropped(true).clearAnswered().addAnswered(timeline.position()));
  }

  /** Like {@link #drop}, but forgets the answer, so that the service can be asked again. */
  public void discardHeld(long number) {
    change(number, row -> withoutAnswer(row).addAnswered(timeline.position()));
  }

  /** Notes that the request of a discarded answer is open again. It may have a newer one by now. */
  public void reopen(long number) {
    reopen(fate(table.get(number)));
  }

  private void reopen(Fate fate) {
    openRows.put(fate.row().getNumber(), fate.hasAnswer());
  }

  /** Forgets the answer of a listed request, so that a twin asks the service. */
  public void discardAnswer(long number, String id) {
    requireListed(number, id);
    change(number, Makings::withoutAnswer);
  }

  private static Making.Builder withoutAnswer(Making.Builder row) {
    return row.clearAnswer().clearAnswered().clearIsDropped();
  }

  private void requireListed(long number, String id) {
    Making row = number <= 0 ? NONE : table.get(number);
    if (!row.getId().equals(id) || !fate(row).isListed()) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.NOT_FOUND,
          "the request %s isn't forgotten here: it may have been made again, or settled"
              .formatted(id));
    }
  }

  // What a start or a restore does. These methods commit from time to time.

  /** Moves the records that the state doesn't know from the log into the table. */
  void moveForgotten(Runnable commitIfLarge) {
    Known known = timeline.known();
    for (var page = log.page(known.nextUnknown(1)); !page.isEmpty(); ) {
      page.forEach((position, stored) -> {
        if (!known.has(position)) {
          move(stored.chunk().getRecordsList(), position, commitIfLarge);
          log.delete(position, stored);
        }
      });
      page = log.page(known.nextUnknown(page.lastKey() + 1));
    }
  }

  /** A crash may come before the chunk is deleted, so doing this twice changes nothing. */
  private void move(List<Making> records, long position, Runnable commitIfLarge) {
    for (List<Making> some : records.stream().gather(windowFixed(JournalStore.PAGE)).toList()) {
      table.fetch(some.stream().map(Making::getNumber).toList());
      some.forEach(record -> change(record.getNumber(), row -> merge(row, record, position)));
      commitIfLarge.run();
    }
  }

  private static Making.Builder merge(Making.Builder row, Making record, long position) {
    if (record.hasAnswer()) {
      return row.getAnsweredList().contains(position)
          ? row
          : row.mergeFrom(record).addAnswered(position);
    }
    return row.getMadeList().contains(position) ? row : row.mergeFrom(record).addMade(position);
  }

  /**
   * Counts the rows, and indexes those that the state doesn't know, under the hash that the running
   * program gives them. That hash may have changed, for example because a field was renamed.
   *
   * @param open the makings that are open in the state
   */
  void review(Identifier identifier, Set<Long> open, Runnable commitIfLarge) {
    rows = 0;
    rowBytes = 0;
    listed = 0;
    for (var page = table.page(0); !page.isEmpty(); page = table.page(page.lastKey() + 1)) {
      for (Making row : page.values()) {
        count(row, 1);
        replace(row, reviewed(row, identifier, open.contains(row.getNumber())));
      }
      commitIfLarge.run();
    }
  }

  private Making reviewed(Making row, Identifier identifier, boolean isOpen) {
    Fate fate = fate(row);
    Making.Builder reviewed = row.toBuilder().clearTwinHash();
    if (isOpen) {
      if (!fate.isKnown()) {
        reviewed.addMade(timeline.position()); // It was imported together with the open request.
      }
      reopen(fate);
    } else if (!fate.isKnown()) {
      reviewed.setTwinHash(currentHash(row, identifier));
      table.addToFilter(reviewed.getTwinHash());
    } else if (fate.hasHadAnswer() && !timeline.known().hasAny(row.getAnsweredList())) {
      reviewed.addAnswered(timeline.position()); // This state has had it without a record.
    }
    return reviewed.build();
  }

  private static String currentHash(Making row, Identifier identifier) {
    String id =
        row.hasMessage()
            ? identifier.id(row.getService(), Ids.key(row.getId()), row.getMessage())
            : null;
    if (id == null && !row.getTwinHash().isEmpty()) {
      return row.getTwinHash();
    }
    return Ids.hash(Objects.requireNonNullElse(id, row.getId()));
  }

  // Garbage.

  /** Deletes some of the records that no restore can forget. Returns whether there may be more. */
  boolean trimLog() {
    var page = log.page(0).headMap(timeline.horizon(), false);
    page.forEach(log::deleteOldest);
    return !page.isEmpty();
  }

  /**
   * Deletes what is no longer needed of the next rows, and returns where to continue. A request may
   * contain a card, so a settled one loses its message as soon as no restore can list it again. Its
   * hash and its settlement stay as long as a reply does, for a client that comes back late. That
   * hash can't follow a later rename.
   */
  long sweep(long from) {
    NavigableMap<Long, Making> page = table.page(from);
    long horizon = timeline.horizon();
    for (Making row : page.values()) {
      Settlement settlement = fate(row).finalSettlement(horizon);
      if (settlement == null) {
        replace(row, fate(row).isOver(horizon) ? NONE : row);
      } else if (retention.remaining(settlement.getTime(), settlement.getRunningTime()) <= 0) {
        replace(row, NONE);
      } else {
        Making.Builder rest = withoutAnswer(row.toBuilder()).clearMessage().clearSettlements();
        replace(row, rest.addSettlements(settlement).build());
      }
    }
    return page.size() < JournalStore.PAGE ? Page.END : page.lastKey() + 1;
  }

  // Rows.

  void change(long number, UnaryOperator<Making.Builder> change) {
    Making old = table.get(number);
    replace(old, change.apply(old.toBuilder().setNumber(number)).build());
  }

  private void replace(Making old, Making changed) {
    if (!changed.equals(old)) {
      table.replace(Math.max(old.getNumber(), changed.getNumber()), old, changed);
      Consumer<Integer> counter =
          sign -> {
            count(old, -sign);
            count(changed, sign);
          };
      counter.accept(1);
      timeline.changed(() -> counter.accept(-1));
    }
  }

  private void count(Making row, int sign) {
    if (row.getNumber() != 0) {
      rows += sign;
      rowBytes += (long) sign * row.getSerializedSize();
      listed += fate(row).isListed() ? sign : 0;
    }
  }

  private static Making.Builder describe(Making.Builder row, Request request) {
    return row.setNumber(request.number())
        .setService(request.service())
        .setId(request.id())
        .setMessage(request.message())
        .setTime(request.time());
  }

  private static Request request(Making row) {
    return new Request(
        row.getNumber(), row.getService(), row.getId(), row.getMessage(), row.getTime());
  }

  void seal() {
    log.seal(0, (_, _) -> {});
  }
}
