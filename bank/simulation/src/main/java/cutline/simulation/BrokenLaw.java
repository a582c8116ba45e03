package cutline.simulation;

/** The finding that ends a simulation: which {@link Law} was broken, and how. */
public record BrokenLaw(Law law, String sentence) {

  /**
   * Extends {@code Error}, so that the code under test doesn't catch it as an ordinary exception.
   */
  static final class Found extends Error {

    private static final long serialVersionUID = 1L;

    final transient BrokenLaw what;

    Found(BrokenLaw what) {
      super(what.sentence, null, false, false);
      this.what = what;
    }
  }
}
