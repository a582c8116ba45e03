package shop;

import java.util.UUID;

/** The message in the topic {@code orders}. Subscribers recognize duplicates by its id. */
public record OrderPlaced(UUID id, long dollars) {}
