package cutline.core;

/** Checks conditions that only a bug in the machine or in its driver can break. */
final class Invariant {
  private Invariant() {}

  /** Throws an {@link AssertionError} unless the claim holds, even if assertions are disabled. */
  static void check(boolean holds, String claim) {
    if (!holds) {
      throw new AssertionError("broken invariant: " + claim);
    }
  }
}
