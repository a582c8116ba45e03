package cutline.trace;

/**
 * A transfer that a log shows as sent but not yet received. {@code message} is its id, and {@code
 * amount} is in dollars.
 */
public record InFlightTransfer(String from, String to, String message, long amount) {}
