package cutline.simulation.explore;

import cutline.core.Channel;

record Money(Channel channel, int number) {

  @Override
  public String toString() {
    return channel + " " + number;
  }
}
