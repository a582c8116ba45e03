package cutline.bank;

import cutline.bank.domain.TrafficSettings;
import cutline.runtime.OpenSnapshot;
import cutline.runtime.PeerStatus;
import java.util.List;

/**
 * {@code sent} and {@code received} count only the transfers since the process last started. {@code
 * open} lists the undecided snapshots, oldest first.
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
