package cutline.chaos;

import cutline.bank.wire.LedgerEntry;
import cutline.bank.wire.OpenSnapshot;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the branches' ledgers after all transfers have arrived. Each transfer has a number,
 * which the sender and the receiver record in their ledgers. On a FIFO channel, a transfer that
 * arrives out of order counts as both lost and duplicated.
 *
 * @param duplicated the number of transfers that were applied twice, or applied but never sent
 * @param silent the branches that don't answer or have no ledger
 * @param open the snapshots that haven't ended
 */
record ChaosAudit(
    long transfers,
    long lost,
    long duplicated,
    BigInteger finalTotal,
    List<String> silent,
    List<String> open) {

  static ChaosAudit of(List<String> names, Map<String, Status> statuses) {
    long transfers = 0;
    long lost = 0;
    long duplicated = 0;
    BigInteger total = BigInteger.ZERO;
    TreeSet<String> open = new TreeSet<>();
    Map<String, Map<String, LedgerEntry>> ledgers = new TreeMap<>();
    for (Map.Entry<String, Status> said : statuses.entrySet()) {
      if (said.getValue().getPeersList().stream().allMatch(Peer::hasLedger)) {
        ledgers.put(said.getKey(), ledger(said.getValue()));
      }
      total = total.add(BigInteger.valueOf(said.getValue().getBalance()));
      said.getValue().getOpenList().stream().map(OpenSnapshot::getSnapshot).forEach(open::add);
    }
    for (Map.Entry<String, Map<String, LedgerEntry>> sender : ledgers.entrySet()) {
      for (Map.Entry<String, LedgerEntry> channel : sender.getValue().entrySet()) {
        long sent = channel.getValue().getSent();
        transfers += sent;
        Map<String, LedgerEntry> receiver = ledgers.get(channel.getKey());
        LedgerEntry back = receiver == null ? null : receiver.get(sender.getKey());
        if (back != null) {
          lost += back.getMissing() + Math.max(0, sent - back.getApplied());
          duplicated += back.getRepeated() + Math.max(0, back.getApplied() - sent);
        }
      }
    }
    List<String> silent =
        names.stream().sorted().filter(name -> !ledgers.containsKey(name)).toList();
    return new ChaosAudit(transfers, lost, duplicated, total, silent, List.copyOf(open));
  }

  /** Returns a branch's ledger entries, by the name of the branch at the other end. */
  private static Map<String, LedgerEntry> ledger(Status status) {
    Map<String, LedgerEntry> entries = new TreeMap<>();
    status.getPeersList().forEach(peer -> entries.put(peer.getName(), peer.getLedger()));
    return entries;
  }
}
