package cutline.cli.controller;

import cutline.cli.command.Interrupts;
import java.util.concurrent.CountDownLatch;

final class InterruptIgnorer {

  private InterruptIgnorer() {}

  public static void main(String[] args) {
    Interrupts interrupts = new Interrupts();
    System.out.println("ready");
    CountDownLatch never = new CountDownLatch(1);
    while (true) {
      try {
        never.await();
      } catch (InterruptedException e) {
        System.out.println("still running after " + interrupts.exitCode());
      }
    }
  }
}
