package cutline.simulation.plan;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/**
 * A planned request or fault in a simulated world. Times are in nanoseconds of virtual time. The
 * constructors limit some values, because larger values would make even a correct system break a
 * law.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "do")
public sealed interface Operation {

  long at();

  String process();

  default List<String> others() {
    return List.of();
  }

  enum Manner {
    PLAIN,
    /** The receiver immediately sends half of the money back. */
    ANSWERED,
    /** The sender changes its state in its {@code tick} method, without sending any money. */
    NOTED,
    /** The sender throws an exception right after sending the money. */
    ACTION_THROWS,
    /** The sender sends the money in its {@code tick} method, and then throws an exception. */
    TICK_THROWS,
    /** The receiver throws an exception at each delivery, until the faults are over. */
    DELIVERY_THROWS,
    /** The sender's codec throws an exception, so the transfer is not made. */
    CODEC_THROWS,
    /** The message is too large, so the transfer is not made. */
    TOO_LARGE,
    /** The receiver splits the money into two such transfers, until each has $1. */
    SPLIT
  }

  /** A transfer, which is skipped if the sender's balance is too low. */
  record Pay(@Millis long at, String process, String to, long amount, Manner manner)
      implements Operation {

    public Pay {
      require(amount, 1, Long.MAX_VALUE, "the amount");
    }

    @Override
    public List<String> others() {
      return List.of(to);
    }
  }

  record Initiate(@Millis long at, String process, @Millis long timeout) implements Operation {

    public Initiate {
      requireTimeout(timeout);
    }
  }

  /**
   * A request to restore a snapshot. {@code back} is 0 for the last snapshot that was started, 1
   * for the one before, and so on.
   */
  record Restore(@Millis long at, String process, int back, @Millis long timeout)
      implements Operation {

    public Restore {
      require(back, 0, Integer.MAX_VALUE, "the number of snapshots");
      requireTimeout(timeout);
    }
  }

  enum CrashPoint {
    BETWEEN_STEPS,
    /** The process dies during a commit, before any of its changes are on disk. */
    BEFORE_SYNC,
    /** The process dies during a commit, when only some of its changes are on disk. */
    TORN_WRITE,
    /** The process dies after a commit, before it sends any frames. */
    AFTER_COMMIT,
    WHILE_SENDING,
    /** The process dies after one of the commits in which a restore changes its keyed state. */
    WHILE_ROLLING_BACK,
    /** The process dies after one of the commits that merge the cuts of failed snapshots. */
    WHILE_MERGING
  }

  /**
   * A process dies after {@code skipped} more commits or sends, and restarts {@code down}
   * nanoseconds later.
   */
  record Crash(@Millis long at, String process, CrashPoint where, int skipped, @Millis long down)
      implements Operation {}

  /** All frames from {@code process} to {@code others} are lost. */
  record Partition(@Millis long at, @Millis long until, String process, List<String> others)
      implements Operation {}

  /** A process takes up to {@code reaction} nanoseconds to react to an event. */
  record Slow(@Millis long at, @Millis long until, String process, @Millis long reaction)
      implements Operation {

    public Slow {
      require(reaction, 1, 80_000_000, "the reaction");
    }
  }

  /** A process's clock runs {@code rate} times as fast as virtual time. */
  record Clock(@Millis long at, @Millis long until, String process, int rate) implements Operation {

    public Clock {
      require(rate, 0, 10, "the rate");
    }
  }

  /** A process is down while {@code initiator} takes the given number of snapshots. */
  record Absence(@Millis long at, String process, String initiator, int snapshots)
      implements Operation {

    public Absence {
      require(snapshots, 1, 1_000, "the number of snapshots");
    }

    @Override
    public List<String> others() {
      return List.of(initiator);
    }
  }

  /**
   * Copies a process's directory. At the end of the simulation, the process is started from the
   * last copy.
   */
  record Copy(@Millis long at, String process, boolean keepsOriginal) implements Operation {}

  /**
   * At the end of the simulation, starts a process on a store that lacks its last incarnation: an
   * empty one, or a copy with every message. The time doesn't matter.
   *
   * @param keepsOriginal whether the process also keeps running on its own store
   * @param stopsPeers whether all peers are down, so that none can report the store as stale
   */
  record WrongStore(
      @Millis long at, String process, boolean isEmpty, boolean keepsOriginal, boolean stopsPeers)
      implements Operation {}

  /** For the whole run, a process keeps only this many entries of each channel in memory. */
  record Window(@Millis long at, String process, int entries) implements Operation {
    public Window {
      require(entries, 1, 1_000, "the window");
    }
  }

  /** For the whole run, a process keeps this many snapshots, and has the limits of a tiny heap. */
  record Heap(@Millis long at, String process, int kept, int bytes) implements Operation {
    public Heap {
      require(kept, 2, 16, "the number of snapshots");
      require(bytes, 0, 1_000_000, "the heap");
    }
  }

  record Join(@Millis long at, String process) implements Operation {}

  private static void requireTimeout(long timeout) {
    require(timeout, 0, 30_000_000_000L, "the timeout");
  }

  private static void require(long value, long min, long max, String what) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(what + " is too " + (value < min ? "small" : "large"));
    }
  }
}
