package cutline.core;

/** Whether a channel keeps its messages in order. */
public enum ChannelOrder {
  /** Messages arrive in the order in which they were sent (Chandy and Lamport 1985, section 2). */
  FIFO,
  /** Each message arrives exactly once, but may overtake other messages (Lai and Yang 1987). */
  NON_FIFO
}
