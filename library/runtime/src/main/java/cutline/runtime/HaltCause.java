package cutline.runtime;

/** Why an engine has stopped for good. */
public enum HaltCause {
  /** Another process, or a later incarnation of this one, is running under the same name. */
  FENCED,
  /** The process's state could not be made durable. */
  STORE,
  /** There is a bug in Cutline or in the application. */
  BUG
}
