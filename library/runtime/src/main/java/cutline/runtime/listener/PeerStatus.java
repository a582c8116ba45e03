package cutline.runtime.listener;

/**
 * An engine's view of another process. The message counts start again from 0 after each restore.
 *
 * @param wasConnected whether the engine has ever been connected to this process, even before a
 *     restart
 * @param messagesBlocked how many of the received messages were blocked because the application
 *     couldn't handle them; snapshots record them as in flight
 */
public record PeerStatus(
    String name,
    boolean isConnected,
    boolean wasConnected,
    long messagesSent,
    long messagesReceived,
    int messagesBlocked) {}
