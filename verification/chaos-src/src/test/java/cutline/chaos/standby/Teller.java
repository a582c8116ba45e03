package cutline.chaos.standby;

import cutline.api.Application;
import cutline.api.BlockedChannel;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import cutline.api.RefusedException;
import cutline.cli.testing.Machines;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * One process in a {@link Drill}. As the owner of its node, it pays its peers and reads its state
 * all the time, and writes each of these calls into a {@link History}. It takes commands on its
 * input, and prints events, each with its {@link System#nanoTime}.
 */
public final class Teller implements Application<Teller.State, Teller.Payment> {

  static final List<String> NODES = List.of("A", "B", "C");
  static final long OPENING_BALANCE = 1_000_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** {@code payments} counts the node's calls that have paid. */
  public record State(long balance, long payments) {}

  /** Moves $1. The id starts with that of the sending process. */
  public record Payment(String id) {}

  private final String id = System.getProperty("id");
  private final String name = id.substring(0, 1);
  private final List<String> others = NODES.stream().filter(each -> !each.equals(name)).toList();
  private final Set<String> heard = new HashSet<>();
  private State state = new State(OPENING_BALANCE, 0);
  private long calls;

  /** Whether this process can handle the payments whose ids end in "error" or "hang". */
  private volatile boolean isFixed;

  /** Runs whenever the state is loaded, restored or undone. */
  private volatile Runnable onRestore = () -> {};

  /** Runs when a restore has made the node refuse a call. */
  private volatile Runnable onBusy = () -> {};

  @Override
  public void deliver(String from, Payment payment, Context<Payment> context) {
    state = new State(state.balance() + 1, state.payments());
    context.keyedState("received", Integer.class).merge(payment.id(), 1, Integer::sum);
    if (!isFixed && payment.id().endsWith("error")) {
      throw new StackOverflowError("planned");
    } else if (!isFixed && payment.id().endsWith("hang")) {
      hang();
    }
    String sender = payment.id().split("-", 2)[0];
    context.afterCommit(() -> {
      if (heard.add(sender)) {
        say("heard " + sender);
      }
    });
  }

  private static void hang() {
    new Semaphore(0).acquireUninterruptibly();
  }

  @Override
  public State capture() {
    return state;
  }

  @Override
  public void restore(State earlier) {
    onRestore.run();
    state = earlier;
  }

  private static void say(String event) {
    System.out.println(System.nanoTime() + " " + event);
  }

  /** A node has a port on the machine one, and two ports on the machine two. */
  static int port(String node, int slot) {
    return 7100 + 10 * NODES.indexOf(node) + slot;
  }

  private static String addresses(String node) {
    return "%1$s:%3$d,%2$s:%3$d,%2$s:%4$d"
        .formatted(Machines.address("one"), Machines.address("two"), port(node, 0), port(node, 1));
  }

  static void main() throws Exception {
    new Teller().run(new Scanner(System.in, StandardCharsets.UTF_8));
  }

  private void run(Scanner input) throws Exception {
    var database = new PGSimpleDataSource();
    String server = System.getProperty("server", "three");
    database.setUrl("jdbc:postgresql://%s/bank?user=bank&ApplicationName=%s".formatted(server, id));
    database.setSocketFactory(FreezingSockets.class.getName());
    database.setCurrentSchema(System.getProperty("schema", "public"));
    var builder =
        Cutline.node(name, this)
            .peers(NODES.stream().collect(Collectors.toMap(node -> node, Teller::addresses)))
            .listen(Integer.getInteger("port"))
            .codec(Codec.json(State.class, Payment.class))
            .store(database)
            .standby();
    if (Boolean.getBoolean("tls")) {
      builder.tls(Path.of("../certificates", name));
    } else {
      builder.insecure();
    }
    if (Boolean.getBoolean("asksAtLoad")) {
      onRestore =
          () -> {
            onRestore = () -> {};
            say("loading");
            if (input.nextLine().equals("fail")) {
              throw new IllegalArgumentException("a newer format");
            }
          };
    }
    Node<State, Payment, Teller> node;
    try {
      node = builder.start();
    } catch (IOException e) {
      say("failed " + e.getMessage());
      return;
    }
    say("owner");
    var _ = node.ended().whenComplete((_, failure) -> say("ended " + failure));
    PrintStream history = new PrintStream(new FileOutputStream("../" + id + ".history"), true);
    ScheduledExecutorService load =
        Executors.newScheduledThreadPool(2, Thread.ofPlatform().daemon().factory());
    var _ = load.scheduleWithFixedDelay(() -> call(node, history), 0, 20, TimeUnit.MILLISECONDS);
    while (input.hasNextLine()) {
      String[] command = input.nextLine().split(" ", -1);
      Thread.ofPlatform()
          .daemon()
          .start(() -> say("answer " + command[0] + " " + attempt(() -> obey(node, command))));
    }
  }

  private void call(Node<State, Payment, Teller> node, PrintStream history) {
    Payment payment = new Payment(id + "-" + ++calls);
    String to = others.get((int) (calls % 2));
    long start = System.nanoTime();
    CompletableFuture<Long> paid =
        node.call((_, context) -> {
          context.send(to, payment);
          state = new State(state.balance() - 1, state.payments() + 1);
          return state.payments();
        });
    note(history, payment.id(), start, paid);
    note(history, History.READ, System.nanoTime(), node.call((_, _) -> state.payments()));
  }

  private void note(PrintStream history, String call, long start, CompletableFuture<Long> count) {
    var _ =
        count.whenComplete((value, failure) -> {
          String outcome =
              failure instanceof RefusedException refused ? "" + refused.reason() : History.UNKNOWN;
          history.print(
              "%s %s %d %d %s\n"
                  .formatted(
                      name, call, start, System.nanoTime(), failure == null ? value : outcome));
          if (outcome.equals("BUSY")) {
            onBusy.run();
          }
        });
  }

  private static String attempt(Callable<?> command) {
    try {
      return String.valueOf(command.call());
    } catch (Exception e) {
      return "failed: " + e;
    }
  }

  /** The first word identifies the request. */
  private Object obey(Node<State, Payment, Teller> node, String[] command) throws IOException {
    switch (command[1]) {
      case "close" -> node.close();
      case "error" ->
          node.run(
                  (_, _) -> {
                    throw new OutOfMemoryError("planned");
                  })
              .join();
      case "hang" -> node.run((_, _) -> hang()).join();
      case "sleep" ->
          node.run((_, _) -> sleep(Duration.ofSeconds(Long.parseLong(command[2])))).join();
      case "freezeInCommit" -> node.run((_, context) -> freezeInCommit(context)).join();
      case "payBadly" ->
          payBadly(node, command[2], new Payment(id + "-" + command[0] + command[3]));
      case "retry" -> {
        BlockedChannel<Payment> blocked = node.blockedChannels().join().getFirst();
        isFixed = true;
        node.retry(blocked.messageId()).join();
        isFixed = false;
        return blocked.reason();
      }
      case "clear" -> node.run((_, context) -> filler(context).clear()).join();
      case "fill" -> fill(node, Integer.parseInt(command[2]));
      case "unfill" -> {
        return node.call((_, context) -> filler(context).remove("0") != null).join();
      }
      case "dieInRestore" -> {
        onRestore = () -> Runtime.getRuntime().halt(1);
        onBusy = onRestore;
      }
      case "checkpoint" -> {
        return node.checkpoint(TIMEOUT).join();
      }
      case "restore" -> node.restore(command[2]).join();
      case "snapshot" -> {
        return audit(node.snapshot(TIMEOUT).join(), Path.of(command[2]));
      }
      case "isUp" -> {
        return node.isUp();
      }
      default -> throw new IllegalArgumentException(command[1]);
    }
    return "done";
  }

  private static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Writes 5 MB, of which the server gets about half. */
  private static void freezeInCommit(Context<Payment> context) {
    for (int key = 0; key < 100; key++) {
      context.keyedState("large", String.class).put("" + key, "x".repeat(50_000));
    }
    FreezingSockets.BUDGET.set(2_500_000);
  }

  private void payBadly(Node<State, Payment, Teller> node, String to, Payment payment) {
    node.run(
            (_, context) -> {
              context.send(to, payment);
              state = new State(state.balance() - 1, state.payments());
            })
        .join();
  }

  private static Map<String, Long> filler(Context<Payment> context) {
    return context.keyedState("filler", Long.class);
  }

  private static void fill(Node<State, Payment, Teller> node, int keys) {
    for (int from = 0; from < keys; from += 10_000) {
      int first = from;
      node.run(
              (_, context) -> {
                for (long key = first; key < Math.min(keys, first + 10_000); key++) {
                  filler(context).merge("" + key, 1L, Long::sum);
                }
              })
          .join();
    }
  }

  /** Writes the id of each payment in a snapshot. Returns the total, and the money in flight. */
  private static String audit(GlobalSnapshot<State, Payment> snapshot, Path file)
      throws IOException {
    List<String> ids = new ArrayList<>();
    snapshot.inFlight().forEach(each -> ids.add(each.message().id()));
    long total = ids.size();
    for (String node : NODES) {
      total += snapshot.states().get(node).balance();
      snapshot
          .keyedState(node, "received", Integer.class)
          .forEach((payment, times) -> ids.addAll(Collections.nCopies(times, payment)));
    }
    Files.write(file, ids);
    return total + " " + snapshot.inFlight().size();
  }
}
