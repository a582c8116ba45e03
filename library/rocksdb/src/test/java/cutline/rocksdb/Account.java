package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.EngineApplication;
import cutline.runtime.Sender;
import cutline.runtime.encoding.MessageCodec;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

final class Account implements EngineApplication<Account.State, Account.Transfer> {

  static final long SHARE = 1_000;

  record Transfer(long number, long amount) {}

  record State(long balance, SortedMap<String, Long> sent, SortedMap<String, Long> received) {
    long sent(String to) {
      return sent.getOrDefault(to, 0L);
    }

    long received(String from) {
      return received.getOrDefault(from, 0L);
    }
  }

  private State state = new State(SHARE, new TreeMap<>(), new TreeMap<>());

  private static SortedMap<String, Long> with(SortedMap<String, Long> map, String key, long value) {
    SortedMap<String, Long> changed = new TreeMap<>(map);
    changed.put(key, value);
    return Collections.unmodifiableSortedMap(changed);
  }

  @Override
  public void deliver(String from, Transfer transfer, Sender<Transfer> sender) {
    if (transfer.number() != state.received(from) + 1) {
      throw new AssertionError(transfer + " from " + from + " after " + state);
    }
    state =
        new State(
            state.balance() + transfer.amount(),
            state.sent(),
            with(state.received(), from, transfer.number()));
  }

  void pay(String to, long amount, Sender<Transfer> sender) {
    Transfer transfer = new Transfer(state.sent(to) + 1, amount);
    if (amount <= state.balance()) {
      sender.send(to, transfer);
      state =
          new State(
              state.balance() - amount,
              with(state.sent(), to, transfer.number()),
              state.received());
    }
  }

  @Override
  public State capture() {
    return state;
  }

  @Override
  public void restore(State restored) {
    state = restored;
  }

  static final class Codec implements MessageCodec<State, Transfer> {

    @Override
    public byte[] encodeMessage(Transfer transfer) {
      return (transfer.number() + " " + transfer.amount()).getBytes(UTF_8);
    }

    @Override
    public Transfer decodeMessage(byte[] bytes) {
      List<String> words = words(bytes);
      return new Transfer(Long.parseLong(words.get(0)), Long.parseLong(words.get(1)));
    }

    @Override
    public byte[] encodeState(State state) {
      StringBuilder text = new StringBuilder().append(state.balance());
      state
          .sent()
          .forEach((to, number) -> text.append(" > ").append(to).append(' ').append(number));
      state
          .received()
          .forEach((from, number) -> text.append(" < ").append(from).append(' ').append(number));
      return text.toString().getBytes(UTF_8);
    }

    @Override
    public State decodeState(byte[] bytes) {
      List<String> words = words(bytes);
      SortedMap<String, Long> sent = new TreeMap<>();
      SortedMap<String, Long> received = new TreeMap<>();
      for (int word = 1; word < words.size(); word += 3) {
        (words.get(word).equals(">") ? sent : received)
            .put(words.get(word + 1), Long.parseLong(words.get(word + 2)));
      }
      return new State(Long.parseLong(words.getFirst()), sent, received);
    }

    private static List<String> words(byte[] bytes) {
      return Arrays.asList(new String(bytes, UTF_8).split(" ", -1));
    }
  }
}
