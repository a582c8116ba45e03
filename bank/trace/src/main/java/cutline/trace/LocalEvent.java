package cutline.trace;

/**
 * An event that one process reported, before its place in the log of the whole system is known.
 *
 * @param at microseconds since 1970 or since the start of the log, by the process's own clock
 */
public record LocalEvent(String process, long at, EventDetails details) {}
