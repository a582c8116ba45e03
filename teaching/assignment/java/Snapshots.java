import java.io.IOException;

/**
 * Takes this branch's part in snapshots. This is your part of the bank: complete the three methods.
 * Each runs to its end before the next starts.
 *
 * <ul>
 *   <li>{@code branch.balance}: the branch's money, in dollars
 *   <li>{@code branch.others()}: the names of the other branches
 *   <li>{@code branch.sendMarker(to, id)}: sends a marker to another branch
 *   <li>{@code branch.finish(id, balance, inFlight)}: hands in the result: the recorded balance,
 *       and a {@code Map<String, Integer>} with the money that was in flight from every other
 *       branch, even if it's 0
 * </ul>
 */
final class Snapshots {

  private final Branch branch;

  Snapshots(Branch branch) {
    this.branch = branch;
  }

  /** The controller wants this branch to start a snapshot. */
  void start(int id) throws IOException {}

  /** A marker for a snapshot has arrived from another branch. */
  void markerArrived(int id, String sender) throws IOException {}

  /** Money has arrived from another branch, and has been added to the balance. */
  void moneyArrived(int amount, String sender) {}
}
