package cutline.runtime;

/**
 * Checks conditions that only a bug in Cutline can break. A broken invariant stops the process
 * before its next commit. Validate a peer's input first, so that no peer can fail a check.
 *
 * <p>Checks on the path of a message take constant time and allocate nothing, so claims are
 * constants. Slower checks belong in the methods named {@code checkInvariants}, which only the
 * simulator and tests call.
 */
public final class Invariant {
  private Invariant() {}

  /** Throws an {@link AssertionError} unless the claim holds, even if assertions are disabled. */
  public static void check(boolean holds, String claim) {
    if (!holds) {
      throw new AssertionError("broken invariant: " + claim);
    }
  }
}
