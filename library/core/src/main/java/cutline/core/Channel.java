package cutline.core;

import java.util.Comparator;

/** A one-way channel between two named processes. Channels sort by sender, then by receiver. */
public record Channel(String from, String to) implements Comparable<Channel> {

  private static final Comparator<Channel> ORDER =
      Comparator.comparing(Channel::from).thenComparing(Channel::to);

  @Override
  public int compareTo(Channel other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return from + "→" + to;
  }
}
