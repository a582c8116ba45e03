package cutline.services;

import cutline.services.ServiceRow.RelayRight;
import cutline.services.ServiceRow.State;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Acts for a service in the control topic: joins the other services, and makes the service's cuts.
 * Only the instance with the right to relay does this.
 */
final class Participant implements AutoCloseable {

  private final String service;
  private final Broker broker;
  private final RelayRight right;
  private final ControlTopic control;
  private final ControlWatch watch;
  private final Cutter cutter;
  private final Membership membership;
  private final State state;
  private String cluster = "";
  private long renewAt = System.nanoTime();

  /** {@code state} is the service's state when this instance took the right to relay. */
  Participant(String service, Broker broker, RelayRight right, State state) throws Exception {
    this.service = service;
    this.broker = broker;
    this.right = right;
    this.state = state;
    ServiceRow.Identity identity = right.database().transaction(ServiceRow::identity);
    if (state.hasJoined()
        && !(identity.id().equals(state.id()) && identity.server().equals(identity.joined()))) {
      throw ServiceRow.serverChanged();
    }
    control = new ControlTopic(broker, state.epoch());
    try {
      watch = new ControlWatch(broker, state.epoch());
    } catch (RuntimeException e) {
      control.close();
      throw e;
    }
    cutter = new Cutter(service, right, control);
    membership = new Membership(service, right, control, identity);
  }

  /**
   * Joins the other services if necessary, and reads what has happened in the meantime. Returns the
   * number of the newest snapshot that this service has announced. Closes {@code renewal}.
   */
  long start(Renewal renewal) throws Exception {
    try (renewal) {
      renewal.watch(control);
      cluster = OwnCluster.record(right.database(), broker);
      String topic = broker.createControl(state.epoch());
      if (!state.hasJoined() || !topic.equals(state.control())) {
        membership.join(topic);
      }
      if (!control.hasTopicOf(service)) {
        broker.create(state.epoch(), service);
      }
      long read = membership.catchUp();
      long announced = right.database().transaction(right::keep).announced();
      // If an earlier relay announced a snapshot but never made the cut, skip that cut. The
      // snapshot stays incomplete.
      right.cut(announced, read);
      control.fillUpTo(announced);
      control.seekAfter(Math.min(announced, read));
      return announced;
    }
  }

  /** Extends the right to relay if it is time to do so, and returns whether it was. */
  boolean renewIfDue() throws Exception {
    long now = System.nanoTime();
    if (now - renewAt < 0) {
      return false;
    }
    control.requireBroker(); // A relay that can't read claims couldn't object to a copy.
    State current = right.database().transaction(right::keep);
    if (!cluster.equals(current.cluster())) { // The administrator has moved the service.
      throw new IllegalStateException(OwnCluster.MISMATCH);
    }
    watch.require(current.control());
    long announced = current.announced();
    if (announced > control.lastRead()) {
      // An instance that can't reach Kafka may have announced a forged header's number. Fill the
      // topic up to it, or the other services would ignore this service's messages.
      control.fillUpTo(announced);
    }
    renewAt = now + Renewal.INTERVAL.toNanos();
    return true;
  }

  /**
   * Waits for new entries in the control topic, and reacts to them. If a snapshot has started,
   * makes a cut and returns the snapshot's number. Otherwise, returns 0.
   */
  long react(Duration atMost) throws Exception {
    List<ControlTopic.Entry> entries = control.read(atMost);
    for (ControlTopic.Entry entry : entries) {
      membership.react(entry);
    }
    return cutter.cutIfStarted(entries);
  }

  boolean hasTopicOf(String other) {
    return control.hasTopicOf(other);
  }

  Set<String> topics() {
    return control.topics();
  }

  /** Also releases the pinned states. */
  @Override
  public void close() {
    try (watch;
        control) {
      cutter.close();
    }
  }
}
