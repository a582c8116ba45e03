package cutline.api;

import java.util.List;

/** A program's class, which {@link JsonStreamsTest} loads a second time. */
record Reloaded(List<Integer> numbers) {}
