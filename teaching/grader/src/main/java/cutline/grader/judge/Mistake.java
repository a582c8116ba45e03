package cutline.grader.judge;

import java.util.Locale;

/** The kinds of faults, each with a short name for a mark sheet. */
public enum Mistake {
  BALANCE_CHANGED(
      "recorded balance changes",
      "%s changed its recorded balance: it includes %s, which arrived after the markers had left"),
  SENT_AFTER_MARKER(
      "marker between subtracting and sending",
      "%s sent %s after its marker, but had already subtracted it from its recorded balance"),
  SENT_BEFORE_SUBTRACTED(
      "marker between sending and subtracting",
      "%s sent %s before its marker, but its recorded balance still includes it"),
  COUNTED_TWICE("money counted twice", "%s counted %s twice: in its balance and in a channel"),
  RECORDED_TOO_LONG(
      "channel recorded too long",
      "%s counted %s that came after the marker: a marker ends the recording of its channel"),
  OVERWRITTEN(
      "InitBranch overwrites money",
      "%s lost %s that arrived before InitBranch: the opening balance replaced it"),
  NOT_RECORDED(
      "money in flight not recorded",
      "%s lacks %s that arrived while it was recording: it is in neither the balance nor a"
          + " channel"),
  WRONG_CHANNEL("money in the wrong channel"),
  WRONG_ENTRIES("not one amount for each channel"),
  MONEY_LOST("balance doesn't match the transfers"),
  WRONG_SUM("wrong sum"),
  RETURNED_EARLY("snapshot returned before it is complete"),
  MARKER_MISSING("marker missing"),
  MARKER_REPEATED("marker repeated"),
  MARKER_OVERTAKES("marker can overtake money"),
  NOT_ONE_BY_ONE("messages not read one by one"),
  NOT_FINISHED("snapshot never finished"),
  TOO_SLOW("money arrives faster than it is read"),
  STOPPED("transfers stop"),
  NO_TRANSFERS("no transfers"),
  PRINTED_WRONG("controller prints wrong numbers"),
  NOT_LISTENING("branch accepts no connections"),
  ENDED("program ends"),
  WRONG_TOTAL("controller changes the total");

  public final String title;

  private final String sentence;

  Mistake(String title) {
    this(title, "");
  }

  Mistake(String title, String sentence) {
    this.title = title;
    this.sentence = sentence;
  }

  /** Describes what the branch did wrong with a transfer. */
  Fault fault(Part part, Part.Transfer transfer) {
    return new Fault(
        this, part.branch, part.snapshot, sentence.formatted(part.branch, transfer.description()));
  }

  boolean namesTransfer() {
    return !sentence.isEmpty();
  }

  Property property() {
    return switch (this) {
      case RETURNED_EARLY, NOT_FINISHED, TOO_SLOW, STOPPED, NO_TRANSFERS, NOT_LISTENING, ENDED ->
          Property.COMPLETION;
      case BALANCE_CHANGED, COUNTED_TWICE, RECORDED_TOO_LONG, NOT_RECORDED, WRONG_SUM ->
          Property.CHANNELS;
      case SENT_AFTER_MARKER,
          SENT_BEFORE_SUBTRACTED,
          MARKER_MISSING,
          MARKER_REPEATED,
          MARKER_OVERTAKES ->
          Property.MARKERS;
      case NOT_ONE_BY_ONE -> Property.FRAMING;
      case OVERWRITTEN, MONEY_LOST, WRONG_TOTAL -> Property.CONSERVATION;
      case WRONG_CHANNEL, WRONG_ENTRIES, PRINTED_WRONG -> Property.OUTPUT;
    };
  }

  /** Whether a bank with this mistake also seems to make {@code other}. */
  boolean explains(Mistake other) {
    return switch (other) {
      case WRONG_SUM -> namesTransfer() || this == MONEY_LOST || this == MARKER_OVERTAKES;
      case MONEY_LOST -> this == BALANCE_CHANGED || this == OVERWRITTEN;
      case RETURNED_EARLY -> this == TOO_SLOW;
      case SENT_AFTER_MARKER -> this == BALANCE_CHANGED;
      case WRONG_CHANNEL -> property() == Property.CHANNELS;
      default -> false;
    };
  }

  /** Returns the mistake's name in JSON. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
