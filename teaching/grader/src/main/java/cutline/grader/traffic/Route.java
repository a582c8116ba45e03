package cutline.grader.traffic;

/** A sender and a receiver. Each is a branch's name, or {@link #CONTROLLER}. */
public record Route(String from, String to) {

  public static final String CONTROLLER = "controller";

  /** Whether both ends are branches. */
  public boolean isChannel() {
    return !from.equals(CONTROLLER) && !to.equals(CONTROLLER);
  }
}
