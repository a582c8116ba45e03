package cutline.runtime.store;

import cutline.core.ChannelOrder;

/**
 * Thrown if a process's store was created for FIFO channels but the channels are now non-FIFO, or
 * the other way around.
 */
public final class ChannelOrderException extends Store.StoreException {

  private final ChannelOrder stored;

  /** Creates an exception for a store that was created with this order. */
  public ChannelOrderException(ChannelOrder stored) {
    super(
        switch (stored) {
          case FIFO -> "it was created with FIFO channels, but this run would not use FIFO";
          case NON_FIFO -> "it was created with non-FIFO channels, but this run would use FIFO";
        });
    this.stored = stored;
  }

  /** Returns the order that the store was created with. */
  public ChannelOrder stored() {
    return stored;
  }
}
