package cutline.bank.member;

import cutline.bank.config.BankDefinition;
import cutline.core.ChannelOrder;
import cutline.runtime.network.Transport;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The network, store, clocks and settings that a branch or a client uses.
 *
 * @param executor a single thread, ideally the thread that receives the member's messages
 * @param nonce returns random numbers that cannot be guessed
 * @param logsTransfers whether {@code listener} also receives each transfer
 * @param keepsLedger whether the member keeps a {@code Ledger}. All members must always use the
 *     same value
 */
public record MemberEnvironment(
    Function<BankDefinition, Transport> transport,
    ChannelOrder order,
    Store store,
    Ticker ticker,
    InstantSource clock,
    ScheduledExecutorService executor,
    LongSupplier nonce,
    MemberCallbacks listener,
    boolean logsTransfers,
    boolean keepsLedger) {}
