package cutline.simulation.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers the distinct values from 0, in the order in which they're first seen. */
final class Numbered<T> {

  private final Map<T, Integer> numbers = new HashMap<>();
  private final List<T> values = new ArrayList<>();

  int number(T value) {
    int number = numbers.computeIfAbsent(value, _ -> values.size());
    if (number == values.size()) {
      values.add(value);
    }
    return number;
  }

  T get(int number) {
    return values.get(number);
  }

  int size() {
    return values.size();
  }
}
