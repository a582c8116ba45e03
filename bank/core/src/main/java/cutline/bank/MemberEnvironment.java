package cutline.bank;

import cutline.core.ChannelOrder;
import cutline.runtime.Store;
import cutline.runtime.Ticker;
import cutline.runtime.Transport;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The network, store, clocks and settings that a bank process uses.
 *
 * @param executor a single thread, ideally the thread that receives the process's messages
 * @param nonce returns random numbers that cannot be guessed
 * @param logsTransfers whether {@code log} also receives each transfer
 * @param keepsLedger whether each branch keeps a {@code Ledger}. All members must always use the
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
    MemberListener log,
    boolean logsTransfers,
    boolean keepsLedger) {}
