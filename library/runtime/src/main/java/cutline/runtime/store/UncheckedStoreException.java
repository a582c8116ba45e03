package cutline.runtime.store;

/**
 * Carries a {@link Store.StoreException} through code that can't throw it, such as a user's call.
 */
public final class UncheckedStoreException extends RuntimeException {

  private final Store.StoreException failure;

  /** Wraps a failure, after which the process must stop. */
  public UncheckedStoreException(Store.StoreException failure) {
    super(failure.getMessage(), failure);
    this.failure = failure;
  }

  /** Returns the store's own exception. */
  public Store.StoreException failure() {
    return failure;
  }
}
