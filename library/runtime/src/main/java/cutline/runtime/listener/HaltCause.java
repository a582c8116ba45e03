package cutline.runtime.listener;

/** Why an engine has stopped for good. */
public enum HaltCause {
  /** The process's state could not be made durable. */
  STORE,
  /** There is a bug in Cutline or in the application. */
  BUG
}
