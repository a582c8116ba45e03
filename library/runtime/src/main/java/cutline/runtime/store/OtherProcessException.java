package cutline.runtime.store;

/** Thrown if a store is intact, but belongs to a process with another name or in another system. */
public final class OtherProcessException extends Store.StoreException {

  /** {@code message} names both processes and their systems. */
  public OtherProcessException(String message) {
    super(message);
  }
}
