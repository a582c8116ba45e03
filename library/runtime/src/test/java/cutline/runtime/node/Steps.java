package cutline.runtime.node;

import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import java.util.ArrayList;
import java.util.List;

/** Lets a test choose the mail that a step handles. */
final class Steps {

  private Steps() {}

  /** Removes and returns the mail that the next step would handle. */
  static List<Mail> drain(Engine<?, ?> engine) {
    List<Mail> mail = new ArrayList<>();
    engine.mailbox().drain(_ -> {}, mail::add);
    return mail;
  }

  /** Takes a step with only this mail. Whatever is in the mailbox stays there. */
  static void take(Engine<?, ?> engine, long now, List<Mail> mail) {
    Mailbox mailbox = engine.mailbox();
    List<Mail> waiting = drain(engine);
    mail.forEach(mailbox::post);
    engine.step(now);
    waiting.addAll(drain(engine));
    waiting.forEach(mailbox::post);
  }
}
