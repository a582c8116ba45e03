package cutline.simulation.plan;

import cutline.core.ChannelOrder;
import java.util.random.RandomGenerator;

/** Whether a simulated world's channels are FIFO, non-FIFO, or a random mix of both. */
public enum ChannelMode {
  FIFO,
  NON_FIFO,
  MIXED;

  public static ChannelMode parse(String text) {
    return EnumNames.find(ChannelMode.class, "a kind of channel", text);
  }

  @Override
  public String toString() {
    return EnumNames.of(this);
  }

  /** Returns the kind of channels for a seed. Used only if the user hasn't chosen a kind. */
  public static ChannelMode of(long seed) {
    return switch ((int) (seed % 4)) {
      case 0 -> NON_FIFO;
      case 1 -> MIXED;
      default -> FIFO;
    };
  }

  ChannelOrder draw(RandomGenerator random) {
    return switch (this) {
      case FIFO -> ChannelOrder.FIFO;
      case NON_FIFO -> ChannelOrder.NON_FIFO;
      case MIXED -> random.nextBoolean() ? ChannelOrder.FIFO : ChannelOrder.NON_FIFO;
    };
  }
}
