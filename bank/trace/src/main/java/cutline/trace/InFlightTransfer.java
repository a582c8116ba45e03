package cutline.trace;

public record InFlightTransfer(String from, String to, String message, long amount) {}
