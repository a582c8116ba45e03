package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import cutline.backup.dump.DatabaseDump;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.RestoreJob;
import cutline.backup.files.SigningKey;
import cutline.backup.files.UnfinishedBackup;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.backup.restore.RestoreRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A backup of an application's databases and topics. They are restored as if all its services had
 * crashed at the same instant, so the application must meet {@link Check#CONDITIONS}.
 *
 * @param directory contains the backup's files
 */
public record Backup(Path directory) {

  private static final int MAX_ATTEMPTS = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** The file in a backup's directory that has its {@link #laterLosses}. */
  private static final String SPARED = "spared.txt";

  /** The file that keeps a backup {@link #isMisdated misdated} after its date has passed. */
  private static final String MISDATED = "misdated.txt";

  /** How far the clocks of two machines may differ. The nightly scripts allow the same. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  /**
   * Backs up a running application, and signs the backup with the key file that {@code CUTLINE_KEY}
   * names. The default is {@code ~/.cutline/key}, and a missing key is created. If a schema or a
   * topic changes meanwhile, this method starts over, at most twice.
   *
   * @param configuration the application
   * @param parent the directory for all backups, which is created if necessary
   * @param method how to save the databases
   * @param progress receives a sentence for each step, from several threads
   * @return the new backup
   * @throws BackupException if the backup has failed. Nothing is left behind, unless a pattern such
   *     as {@code orders*} has only missed some topics, or a dump only lacks an extension's data:
   *     then the rest is {@link BackupException#incompleteBackup saved}
   * @throws InterruptedException if this thread is interrupted
   */
  public static Backup take(
      Configuration configuration, Path parent, BackupMethod method, Consumer<String> progress)
      throws BackupException, InterruptedException {
    SigningKey key = SigningKey.ofThisUser();
    key.prepare(progress);
    for (int attempt = 1; ; attempt++) {
      Kafka kafka = new Kafka(configuration);
      try (kafka;
          UnfinishedBackup unfinished = new UnfinishedBackup(parent)) {
        BackupRun run = new BackupRun(configuration, kafka, method, progress);
        Backup saved = new Backup(unfinished.finish(run.saveTo(unfinished.backup()), key));
        saved.reviewDates(progress);
        if (!run.omissions().isEmpty()) {
          progress.accept("Saved %s, but it is incomplete.".formatted(saved.directory));
          throw BackupException.incomplete(saved.directory, run.omissions());
        }
        return saved;
      } catch (IOException e) {
        throw BackupException.ofFile("the backup can't be saved in " + parent, e);
      } catch (KafkaException e) {
        throw kafka.failed(e);
      } catch (BackupException e) {
        if (e.kind() != Kind.CHANGED || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        progress.accept("Starting over: " + e.getMessage());
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  /**
   * Marks the backups beside this new one that are dated in the future, so that they don't become
   * the newest when their dates pass. Our own clock may be the wrong one, so a mark lasts only
   * until a new backup has a later date. A failure here must not hide that this backup was saved.
   */
  void reviewDates(Consumer<String> progress) {
    try {
      for (Backup other : list(directory.resolveSibling(""))) {
        Path mark = other.files().file(MISDATED);
        if (other.id().compareTo(id()) < 0) {
          Files.deleteIfExists(mark);
        } else if (other.isMisdated()) {
          progress.accept(
              "%s has a later date than the new backup, so a clock was wrong then, or is wrong now. Until a new backup has a later date, it doesn't count as the newest, and --keep spares it."
                  .formatted(other.directory));
          if (Files.notExists(mark)) {
            Files.writeString(
                mark,
                "The later backup %s has an earlier date.\n".formatted(id()),
                CREATE_NEW,
                SYNC);
          }
        }
      }
    } catch (IOException e) {
      String what = "a backup's file %s can't be written or deleted".formatted(MISDATED);
      progress.accept(String.valueOf(BackupException.ofFile(what, e).getMessage()));
    } catch (BackupException e) {
      progress.accept(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Says whether this backup's date is more than five minutes in the future, or was when a later
   * backup was taken. It can be restored, but it would hide later backups if it counted as the
   * newest. It stops being misdated when a new backup has a later date.
   *
   * @return {@code false} if the date is plausible, or can't be read
   */
  public boolean isMisdated() {
    try {
      return Files.exists(files().file(MISDATED))
          || manifest().time().isAfter(Instant.now().plus(MAX_CLOCK_SKEW));
    } catch (BackupException e) {
      return false;
    }
  }

  /**
   * Lists backups.
   *
   * @param parent the directory for all backups
   * @return the backups in it, newest first, and the {@link #isMisdated misdated} ones last
   * @throws BackupException if the directory can't be read
   */
  public static List<Backup> list(Path parent) throws BackupException {
    if (Files.notExists(parent)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(parent)) {
      return entries
          .filter(entry -> !entry.toString().endsWith(UnfinishedBackup.SUFFIX))
          .filter(entry -> Files.isRegularFile(entry.resolve(Manifest.FILE)))
          .map(Backup::new)
          .map(backup -> Map.entry(backup.id(), backup))
          .sorted(Map.Entry.<String, Backup>comparingByKey().reversed())
          .map(Map.Entry::getValue)
          .map(backup -> Map.entry(backup.isMisdated(), backup))
          .sorted(Map.Entry.comparingByKey())
          .map(Map.Entry::getValue)
          .toList();
    } catch (IOException e) {
      throw BackupException.ofFile("the directory " + parent + " can't be listed", e);
    }
  }

  private String id() {
    try {
      return manifest().id(); // The directory may have been renamed.
    } catch (BackupException e) {
      return String.valueOf(directory.getFileName());
    }
  }

  /**
   * Deletes old backups beside this one that it replaces. They have the same databases, {@link
   * BackupMethod}, excluded tables and connectors. This one has all their topics, and none that
   * they have whole was deleted and created again. Ignores backups that were renamed, are misdated,
   * lack files, or aren't signed with the user's key, and spares the last one before a {@link
   * #laterLosses loss}.
   *
   * <p>Only {@link Manifest#isComplete complete} backups push a complete one out. An incomplete one
   * is deleted once there are {@code count} newer ones of either kind, so call this on an {@link
   * BackupException#incompleteBackup incomplete backup}, too.
   *
   * @param count how many to keep, counting back from this one, beside the spared ones; at least 1
   * @return the deleted backups
   * @throws BackupException if a backup can't be spared or deleted
   */
  public List<Backup> keep(int count) throws BackupException {
    if (count < 1) {
      throw new IllegalArgumentException("at least one backup must be kept, not " + count);
    }
    List<Backup> old = new ArrayList<>();
    int newer = 1;
    int newerComplete = manifest().isComplete() ? 1 : 0;
    for (Backup backup : spareSome(replaced())) {
      boolean isComplete = backup.manifest().isComplete();
      if ((isComplete ? newerComplete : newer) >= count) {
        old.add(backup);
      }
      newer++;
      newerComplete += isComplete ? 1 : 0;
    }
    for (Backup backup : old) {
      try {
        UnfinishedBackup.discard(backup.directory);
      } catch (IOException e) {
        throw BackupException.ofFile("the old backup " + backup.directory + " can't be deleted", e);
      }
    }
    return old;
  }

  /**
   * Says why {@link #keep} spares this backup: it is the last one before a topic stopped being
   * saved whole, or before a group lost records that it hadn't read, or disappeared.
   *
   * @return a line for each such topic and group; empty unless {@link #keep} has spared it
   * @throws BackupException if the reasons can't be read
   */
  public List<String> laterLosses() throws BackupException {
    Path file = files().file(SPARED);
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw BackupException.ofFile(file + " can't be read", e);
    }
  }

  /**
   * Spares the last backup before each loss, and returns the others. A group that keeps losing
   * records would fill the disk, so only one backup is spared for each group.
   */
  private List<Backup> spareSome(List<Backup> newestFirst) throws BackupException {
    Set<String> known = new HashSet<>();
    for (Backup backup : newestFirst) {
      known.addAll(backup.laterLosses());
    }
    List<Backup> others = new ArrayList<>();
    for (int i = newestFirst.size() - 1; i >= 0; i--) {
      Backup backup = newestFirst.get(i);
      if (backup.laterLosses().isEmpty()) {
        Backup next = i == 0 ? this : newestFirst.get(i - 1);
        List<String> losses =
            Loss.between(backup.manifest(), next.manifest()).stream()
                .filter(loss -> loss.group().isEmpty() || !known.contains(loss.description()))
                .map(Loss::description)
                .distinct()
                .toList();
        if (losses.isEmpty()) {
          others.addFirst(backup);
        } else {
          backup.spare(losses);
          known.addAll(losses);
        }
      }
    }
    return others;
  }

  private void spare(List<String> losses) throws BackupException {
    try {
      Files.write(files().file(SPARED), losses, CREATE, WRITE, SYNC);
    } catch (IOException e) {
      throw BackupException.ofFile(directory + " can't be marked as spared", e);
    }
  }

  /** Returns the backups beside this one that it replaces, newest first. */
  List<Backup> replaced() throws BackupException {
    Manifest own = manifest();
    return list(directory.resolveSibling("")).stream()
        .filter(each -> each.isSupersededBy(own))
        .toList();
  }

  /** Doesn't read the dumps, which would take too long. */
  private boolean isSupersededBy(Manifest newer) {
    try {
      Manifest own = parse(signed(text()));
      return !Files.isSymbolicLink(directory)
          && directory.endsWith(own.id())
          && !isMisdated()
          && own.time().isBefore(newer.time())
          && scope(own).equals(scope(newer))
          && hasTopicsOf(newer, own)
          && own.files().keySet().stream().map(files()::file).allMatch(Files::exists);
    } catch (BackupException e) {
      return false;
    }
  }

  private static boolean hasTopicsOf(Manifest newer, Manifest older) {
    return older.topics().entrySet().stream()
        .allMatch(old -> {
          Manifest.Topic topic = newer.topics().get(old.getKey());
          return topic != null && replaces(topic, old.getValue());
        });
  }

  /** A topic that was deleted and created again has another id, and lacks the old one's history. */
  private static boolean replaces(Manifest.Topic newer, Manifest.Topic older) {
    return !Loss.hasHistory(older) || newer.id().equals(older.id());
  }

  /**
   * Returns what a backup covers besides topics. The files' names tell the method and the
   * connectors.
   */
  private static List<Object> scope(Manifest manifest) {
    List<Object> scope = new ArrayList<>(manifest.files().keySet());
    scope.remove(Manifest.RECORDS_FILE);
    for (Manifest.Database database : manifest.databases().values()) {
      scope.add(database.origin());
      Optional.ofNullable(database.dump()).ifPresent(dump -> scope.add(dump.excluded()));
    }
    scope.add(manifest.excluded().stream().filter(DatabaseDump::isHidden).toList());
    return scope;
  }

  /**
   * Reads the manifest without checking its signature.
   *
   * @return what the backup claims to cover
   * @throws BackupException if the manifest is missing, damaged or in another format
   */
  public Manifest manifest() throws BackupException {
    return parse(text());
  }

  /**
   * Checks that all files are as they were written. With {@link BackupMethod#LSN}, this says
   * nothing about the archived WAL.
   *
   * @param trust whose backups to accept
   * @return what the backup covers
   * @throws BackupException if the backup is damaged or not signed
   */
  public Manifest verify(Trust trust) throws BackupException {
    Manifest manifest = parse(trust == Trust.UNSIGNED ? text() : signed(text()));
    for (var each : manifest.files().entrySet()) {
      try {
        files().verify(each.getKey(), each.getValue());
      } catch (IOException e) {
        throw BackupException.ofFile(files().file(each.getKey()) + " can't be read", e);
      }
    }
    return manifest;
  }

  /**
   * Verifies and restores the backup. Keep the application stopped until this method has returned.
   * If it fails, call it again. Once it has succeeded, it refuses the restored databases.
   *
   * @param target where to restore to. Topics must be missing or empty. So must databases, unless
   *     the backup has WAL positions: then their servers must have been recovered to those
   *     positions
   * @param trust whose backups to accept
   * @param progress receives a sentence for each step and for anything left to do, from several
   *     threads
   * @return the known ways in which the result differs from the backup, such as a dump that was
   *     loaded by hand; one line each
   * @throws BackupException if the backup is damaged, a target is refused, or a server fails
   * @throws InterruptedException if this thread is interrupted
   */
  public List<String> restore(Configuration target, Trust trust, Consumer<String> progress)
      throws BackupException, InterruptedException {
    Kafka kafka = new Kafka(target);
    try (kafka) {
      return new RestoreRun(new RestoreJob(files(), verify(trust), target, progress)).run(kafka);
    } catch (IOException e) {
      throw BackupException.ofFile(directory + " can't be restored", e);
    } catch (JacksonException e) {
      throw files().damaged(Manifest.RECORDS_FILE, "is invalid");
    } catch (KafkaException e) {
      throw kafka.failed(e);
    }
  }

  private String text() throws BackupException {
    if (Files.notExists(files().file(Manifest.FILE))) {
      throw BackupException.refused(
          "%s is not a backup, because it has no %s: \"cutline-backup list\" shows the backups in a directory"
              .formatted(directory, Manifest.FILE));
    }
    try {
      return new String(Files.readAllBytes(files().file(Manifest.FILE)), UTF_8).stripTrailing();
    } catch (IOException e) {
      throw BackupException.ofFile(files().file(Manifest.FILE) + " can't be read", e);
    }
  }

  private String signed(String text) throws BackupException {
    SigningKey key = SigningKey.ofThisUser();
    if (key.hasSigned(text)) {
      return text;
    }
    parse(text); // Prefer the clearer message.
    String why =
        Files.exists(key.file())
            ? "was changed, or is not signed with the key"
            : "can't be checked, because there is no key";
    throw new BackupException(
        Kind.DAMAGED,
        "%s %s in %s: set CUTLINE_KEY to the backup's key file, or add --unsigned if you trust everyone who can write to the backup"
            .formatted(files().file(Manifest.FILE), why, key.file()));
  }

  private Manifest parse(String text) throws BackupException {
    try {
      String schema = JsonMapper.shared().readTree(text).path("schema").asString("");
      List<String> known = List.of(Manifest.PREVIOUS_SCHEMA, Manifest.SCHEMA);
      if (schema.matches("cutline\\.backup/\\d{1,9}") && !known.contains(schema)) {
        throw BackupException.refused(
            "%s has the format %s, but this version of Cutline reads only %s. That is no sign of damage: use the version that took the backup, or see docs/backup/standard-tools.md"
                .formatted(directory, schema, String.join(" and ", known)));
      }
      Manifest manifest = JsonMapper.shared().readValue(text, Manifest.class);
      if (manifest != null) {
        return manifest;
      }
    } catch (JacksonException e) {
      // The parser's details wouldn't help: nobody writes a manifest by hand.
    }
    throw files().damaged(Manifest.FILE, "is damaged");
  }

  private BackupFiles files() {
    return new BackupFiles(directory);
  }
}
