package cutline.bank.member;

import cutline.bank.domain.TrafficSettings;
import cutline.runtime.listener.OpenSnapshot;
import cutline.runtime.listener.PeerStatus;
import java.util.List;

/**
 * A member's state at one moment.
 *
 * @param balance in dollars
 * @param sent the number of transfers sent since the member last started
 * @param received the number of transfers received since then
 * @param open the undecided snapshots, oldest first
 * @param epoch how many times the bank has been restored
 */
public record MemberStatus(
    boolean isStarted,
    boolean isPaused,
    long balance,
    long sent,
    long received,
    TrafficSettings traffic,
    List<PeerStatus> peers,
    List<OpenSnapshot> open,
    long epoch) {}
