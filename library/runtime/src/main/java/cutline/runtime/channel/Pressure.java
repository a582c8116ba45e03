package cutline.runtime.channel;

/** Something that can fill up, so that whoever causes its work must slow down. */
public interface Pressure {

  /** Returns 1 if this is full, 2 if it leads to something full, and so on; otherwise, 0. */
  int distance(long now);
}
