package cutline.runtime.listener;

/**
 * How large a process's journal is.
 *
 * @param entries the replies, and the records of requests to services
 * @param bytes their size in the store, without the indexes and the store's own overhead
 * @param listed the forgotten requests that are neither made again nor settled
 */
public record JournalSize(long entries, long bytes, long listed) {}
