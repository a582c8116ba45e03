package cutline.runtime.store;

import cutline.core.SnapshotId;
import java.util.Arrays;

/**
 * The layout of a {@link Store}: every kind of key, and what a restore does with it. A process
 * can't write a key that isn't listed here, so a restore can't overlook one.
 *
 * <p>A text that ends in a space is the prefix of many keys. Existing stores contain these texts,
 * so never change one. No text may start with another, because scans and deletions go by prefix.
 */
public enum StoreKey {
  /** This process's system, name, incarnation and epoch. A restore starts a new epoch. */
  PROCESS("process", OnRestore.REWRITE),
  /** The system's processes, and this process's channels. */
  TOPOLOGY("topology", OnRestore.KEEP),
  /**
   * The incarnation history: for each peer, the incarnation of this process that it has last met.
   */
  STARTS("starts", OnRestore.KEEP),
  /** Marks a new store that is still being filled from a saved snapshot. */
  UNFINISHED("unfinished", OnRestore.KEEP),
  /** How many events have been reported. The numbering continues after a restore. */
  EVENT_COUNT("observed", OnRestore.KEEP),
  /** Values that belong to no snapshot, by name, such as the bank that a branch has joined. */
  KEPT("kept ", OnRestore.KEEP),

  /**
   * The application's state, in this key, and in those that add a plus sign and a number if it is
   * large. A restore copies it from the snapshot's part.
   */
  STATE("state", OnRestore.REWRITE),
  /** The log of the keyed state and the timers. A restore undoes the changes since its cut. */
  KEYED("keyed ", OnRestore.REWRITE),
  /** The cuts of the keyed state, by number. They stay, so later snapshots can be restored, too. */
  CUT("cut ", OnRestore.KEEP),
  /** The values that keyed entries had before they changed, by cut. */
  OLD_VALUES("old ", OnRestore.KEEP),
  /**
   * Marks a process that has made a request to a service with version 0.2.0, which kept notes of
   * those in its cuts. Its snapshots without a cut can't be restored.
   */
  HAS_CALLED_SERVICE("has called a service", OnRestore.KEEP),

  /** The journal's counters. The journal's keys are short, because there may be billions. */
  JOURNAL_HEAD("j head", OnRestore.KEEP),
  /** The journal's branches, by their first position. A restore adds one. */
  BRANCH("j b ", OnRestore.REWRITE),
  /** The log of replies to clients, by position. */
  REPLIES("j r ", OnRestore.KEEP),
  /** The positions of the replies, by the client's key. */
  REPLY_INDEX("j k ", OnRestore.KEEP),
  /** The log of requests to services and their answers, by position. */
  RECORDS("j s ", OnRestore.KEEP),
  /** The requests to services that a restore has forgotten, by number. */
  MAKING("j m ", OnRestore.KEEP),
  /** Those that the state doesn't know, by their hash and their number. */
  TWIN_INDEX("j t ", OnRestore.KEEP),

  /** While a restore changes the keyed state: its snapshot; empty if that had no keyed entries. */
  ROLLBACK("rollback", OnRestore.REWRITE),
  /** The poison records of timers that have crashed or hung a process, by the timer's key. */
  POISON_TIMER("timer note ", OnRestore.KEEP),

  /** The poison records of clients' requests that have crashed or hung a process, by key. */
  POISON_REQUEST("request note ", OnRestore.KEEP),

  /** Copies of the poison records, by the snapshot whose restore could bring their causes back. */
  POISON_COPY("note copy ", OnRestore.KEEP),

  /**
   * What each peer has sent and received. A restore keeps only its incarnation, and its report of a
   * stale store.
   */
  PEER("peer ", OnRestore.REWRITE),
  /** The unacknowledged entries of the outgoing channels, by peer and number. */
  OUTBOX("entries ", OnRestore.DELETE),
  /**
   * Messages that await delivery, in order: in this key, and in those that add a space and a
   * number. A restore then adds those that were in flight.
   */
  REPLAY("replay", OnRestore.DELETE),
  /** The poison records of messages that have crashed or hung a process, by number and sender. */
  POISON_MESSAGE("message note ", OnRestore.DELETE),

  /** The algorithm's state for each undecided snapshot. */
  RECORDING("recording ", OnRestore.DELETE),
  /** The numbers of the decided snapshots, by initiator. */
  DECISIONS("decisions ", OnRestore.DELETE),
  /** This process's part of each snapshot; see {@link PartKey}. */
  PART("part ", OnRestore.DELETE_IF_FAILED),
  /** The request id and the decision for each snapshot that this process has initiated. */
  INITIATION("initiation ", OnRestore.DELETE_IF_FAILED),
  /** The reports for those snapshots, by snapshot, sender and fragment. */
  REPORT("report ", OnRestore.DELETE_IF_FAILED),
  /** The restore that this process has prepared for, until it is decided. */
  RESTORE("restore", OnRestore.DELETE);

  /** What a restore does with a kind of key. */
  public enum OnRestore {
    /** Leaves the keys alone. */
    KEEP,
    /** Deletes the keys, because they belong to the epoch that ends. */
    DELETE,
    /** Deletes the keys of snapshots that it interrupts. A snapshot's id must follow the prefix. */
    DELETE_IF_FAILED,
    /** Writes new values, which takes code of its own in {@code StoredProcess.restore}. */
    REWRITE
  }

  /** The keys within one {@link #PART}. */
  public enum PartKey {
    /** The application's state at the cut, in as many keys as for {@link StoreKey#STATE}. */
    STATE("state"),
    /** Marks a part whose cut had keyed entries. */
    KEYED("keyed"),
    /** What the state knew of the journal at the cut, if anything. */
    TIP("tip"),
    /** Marks a finished part whose snapshot may be COMPLETE, so that a restore keeps it. */
    UNDECIDED("undecided"),
    /** The snapshot's tag, once it is COMPLETE. */
    RESULT("result"),
    /** The processes that had been added to the system at the cut, if any. */
    ADDED("added"),
    /** The messages in flight. These keys have no name, only the number of a chunk. */
    MESSAGES("");

    private final String text;

    PartKey(String text) {
      this.text = text;
    }

    /** Returns the kind of a key that has {@code rest} after its {@link #prefix}. */
    public static PartKey of(String rest) {
      return Arrays.stream(values())
          .filter(each -> each.text.equals(rest.split("\\+", 2)[0]))
          .findAny()
          .orElse(MESSAGES);
    }

    /** Returns the prefix of all keys of a snapshot's part. */
    public static String prefix(SnapshotId id) {
      return PART.key(id + " ");
    }

    /** Returns this key in a snapshot's part. */
    public String key(SnapshotId id) {
      return prefix(id) + text;
    }
  }

  /** Starts all keys of the journal. */
  public static final String JOURNAL = "j ";

  /** Starts the keys that earlier versions refuse, such as {@link #NEEDS_0_2_0}. */
  public static final String NEEDS = "keyed needs-Cutline-";

  /** Marks a store with a journal. Version 0.2.0 would take all its clients' keys for new ones. */
  public static final String NEEDS_0_3_0 = NEEDS + "0.3.0";

  /**
   * Marks a store that has had a state in several chunks, or a request. Version 0.1.0 would take
   * each chunk for a whole state, and never answer a request. But it refuses a store with this key,
   * which it reads as a corrupt part of the log.
   */
  public static final String NEEDS_0_2_0 = NEEDS + "0.2.0";

  private static final StoreKey[] ALL = values();

  private final String text;
  private final boolean isPrefix;
  private final OnRestore onRestore;

  StoreKey(String text, OnRestore onRestore) {
    this.text = text;
    this.isPrefix = text.endsWith(" ");
    this.onRestore = onRestore;
  }

  /** Returns whether a key is of a kind in this list. */
  public static boolean isListed(String key) {
    for (StoreKey each : ALL) {
      if (each.isPrefix ? key.startsWith(each.text) : key.equals(each.text)) {
        return true;
      }
    }
    return key.startsWith(REPLAY.key(" ")) || key.startsWith(STATE.key("+"));
  }

  /** Returns the key, or the prefix if there are many keys of this kind. */
  public String key() {
    return text;
  }

  /** Returns the key that has {@code rest} after the prefix. */
  public String key(String rest) {
    return text + rest;
  }

  /** Returns what follows the prefix in a key of this kind. */
  public String rest(String key) {
    return key.substring(text.length());
  }

  /** Returns what a restore does with the keys of this kind. */
  public OnRestore onRestore() {
    return onRestore;
  }
}
