package cutline.simulation;

import cutline.bank.domain.Transfer;
import cutline.simulation.plan.Operation;

/**
 * A transfer with the id by which the {@link Oracle} recognizes it.
 *
 * @param number the transfer's position on its channel, starting at 1; numbers can repeat after a
 *     restore
 */
public record TracedTransfer(
    int id, int from, int to, int number, Transfer transfer, Operation.Manner manner) {

  long amount() {
    return transfer.amount();
  }
}
