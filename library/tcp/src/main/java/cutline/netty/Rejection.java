package cutline.netty;

/** Why this side closed a connection. */
public enum Rejection {
  /** The peer couldn't prove its identity. */
  UNPROVEN,
  /** Too many connections are open. */
  FULL,
  /** Too many connections have not delivered a frame yet. */
  CROWDED,
  /** The peer's greeting belongs to another protocol. */
  NOT_CUTLINE,
  /** The peer speaks another version of Cutline's protocol. */
  VERSION,
  /** No frame or greeting arrived in time. */
  SILENCE,
  /** The peer sent bytes that cannot be a frame. */
  PROTOCOL,
  /** The receiver rejected a frame as malformed. */
  FRAME,
  /** The peer does not read the data that it receives. */
  UNREAD
}
