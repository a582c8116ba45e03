package cutline.runtime;

import cutline.runtime.wire.SavedRequest;
import java.util.List;

/**
 * The names of the maps in which snapshots have their requests. Each name starts with a character
 * that no user's map can have, and each value is a {@link SavedRequest}.
 */
public final class ReservedMaps {

  private static final char RESERVED = 0x7F;

  /**
   * Starts the name of a <i>scratch</i> map. Its entries are durable, but no snapshot has them, and
   * a restore deletes them.
   */
  public static final String SCRATCH = RESERVED + "+";

  /** The clients' unanswered requests, by key. */
  public static final String CLIENTS = RESERVED + "clients";

  /** Starts the name of each service's map, which has its unanswered requests, by id. */
  public static final String SERVICE = RESERVED + "to:";

  /** The replies to clients, by key. */
  public static final String REPLIES = RESERVED + "replies";

  /** The requests to services that a restore has forgotten, by the service, a space and the id. */
  public static final String FORGOTTEN = RESERVED + "forgotten";

  /** The services' answers to those. */
  public static final String ANSWERS = RESERVED + "answers";

  /** The answers with which some of those have been settled. */
  public static final String SETTLEMENTS = RESERVED + "settlements";

  /** The maps whose content a node keeps in its journal, and not in its keyed state. */
  public static final List<String> JOURNAL = List.of(REPLIES, FORGOTTEN, ANSWERS, SETTLEMENTS);

  private ReservedMaps() {}

  /** Returns whether the name of a map, or a key that starts with one, is one of these. */
  public static boolean isReserved(String name) {
    return !name.isEmpty() && name.charAt(0) == RESERVED;
  }

  /** Like {@link #isReserved}, for the {@link #SCRATCH} maps. */
  public static boolean isScratch(String name) {
    return name.startsWith(SCRATCH);
  }
}
