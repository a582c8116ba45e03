package cutline.runtime.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The actions that wait for the next commit, in order. */
public final class AfterCommit {

  /** An action that only reports an event, so it holds up nobody if the commit waits. */
  public interface Notice extends Runnable {}

  private final List<Runnable> actions = new ArrayList<>();

  public void add(Runnable action) {
    actions.add(action);
  }

  /** Returns a position for {@link #undoTo}. */
  public int mark() {
    return actions.size();
  }

  /** Drops the actions that were added after a {@link #mark}, because their call has failed. */
  public void undoTo(int mark) {
    actions.subList(mark, actions.size()).clear();
  }

  /** Returns whether somebody is waiting for one of the actions, as a caller is for its answer. */
  public boolean isAwaited() {
    return !actions.stream().allMatch(Notice.class::isInstance);
  }

  /** Returns a view of the waiting actions. */
  public List<Runnable> list() {
    return Collections.unmodifiableList(actions);
  }

  /** Removes and returns the waiting actions. */
  public List<Runnable> take() {
    List<Runnable> taken = List.copyOf(actions);
    actions.clear();
    return taken;
  }
}
