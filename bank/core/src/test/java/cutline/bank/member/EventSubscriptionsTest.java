package cutline.bank.member;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.wire.ObservationStart;
import cutline.bank.wire.Reply;
import cutline.trace.EventDetails;
import org.junit.jupiter.api.Test;

class EventSubscriptionsTest {

  private static void offer(EventSubscriptions.Subscription subscription, String peer) {
    subscription.offer(5, _ -> new EventDetails.Connect(peer));
  }

  /**
   * If an observer fetches its events too slowly, the process drops them, and the observer must
   * subscribe again.
   */
  @Test
  void aSlowObserverStartsOver() {
    EventSubscriptions.Subscription subscription = new EventSubscriptions.Subscription();
    subscription.prepare();
    offer(subscription, "early");
    subscription.start(ObservationStart.getDefaultInstance());
    for (int event = 0; event < EventSubscriptions.Subscription.MAX_WAITING; event++) {
      offer(subscription, "B");
    }
    assertThat(subscription.isStarted()).isTrue();
    offer(subscription, "B");
    assertThat(subscription.isStarted() || subscription.isOpen()).isFalse();
    subscription.prepare();
    subscription.start(ObservationStart.getDefaultInstance());
    offer(subscription, "C");
    assertThat(subscription.take().getEvents().getLinesList())
        .containsExactly("{\"at\":5,\"type\":\"connect\",\"peer\":\"C\"}");
  }

  @Test
  void everyAnswerFitsIntoAFrame() {
    EventSubscriptions.Subscription subscription = new EventSubscriptions.Subscription();
    subscription.prepare();
    subscription.start(ObservationStart.getDefaultInstance());
    for (int each = 0; each < 100; each++) {
      offer(subscription, "é".repeat(500));
    }
    int all = 0;
    Reply reply;
    do {
      reply = subscription.take();
      assertThat(reply.getSerializedSize()).isLessThan(60 * 1024);
      all += reply.getEvents().getLinesCount();
    } while (reply.getEvents().getMore());
    assertThat(all).isEqualTo(100);
  }
}
