package cutline.testkit;

/** What a seed decides. The defaults are for steering by hand: no delays, and no faults. */
interface Chance {

  Chance NONE = new Chance() {};

  /** Returns how many nanoseconds a frame travels, or a node waits before its next step. */
  default long delay() {
    return 0;
  }

  /**
   * Called after each delivery, timer and call, before its commit. Calls have the same {@code kind}
   * if they differ only in their values. Returns whether the node crashes in this step.
   */
  default boolean strikes(TestNode<?, ?, ?> node, String kind) {
    return false;
  }

  /** Called when a fake's answer to a node is due. Runs it now, or later. */
  default void pass(String node, Runnable answer) {
    answer.run();
  }
}
