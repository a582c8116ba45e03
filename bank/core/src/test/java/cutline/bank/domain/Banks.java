package cutline.bank.domain;

import java.util.LinkedHashMap;

final class Banks {

  private Banks() {}

  static Bank ofBranches(long... balances) {
    return bank(Bank.Mode.CONTROLLER, balances);
  }

  static Bank ofClients(long... balances) {
    return bank(Bank.Mode.CLIENTS, balances);
  }

  private static Bank bank(Bank.Mode mode, long... balances) {
    LinkedHashMap<String, Long> opening = new LinkedHashMap<>();
    for (int member = 0; member < balances.length; member++) {
      opening.put(String.valueOf((char) ('A' + member)), balances[member]);
    }
    return new Bank(mode, opening);
  }
}
