import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A branch of the bank: {@code ./branch NAME PORT [INTERVAL]}. On average, it sends money every
 * INTERVAL milliseconds. You don't need to change this file.
 */
final class Branch {

  private interface Task {
    void run() throws IOException;
  }

  /** What the main thread still has to do. No other thread changes the branch's state. */
  private static final BlockingQueue<Task> TASKS = new LinkedBlockingQueue<>();

  int balance;

  private final String name;
  private final Map<String, Socket> connections = new LinkedHashMap<>();
  private final List<Task> early = new ArrayList<>();
  private final Map<Integer, Message> results = new HashMap<>();
  private final Map<Integer, Socket> requests = new HashMap<>();
  private int opening;
  private Snapshots snapshots;

  private Branch(String name) {
    this.name = name;
  }

  List<String> others() {
    return List.copyOf(connections.keySet());
  }

  void sendMarker(String to, int id) throws IOException {
    Message.send(connections.get(to), Message.Kind.MARKER, id, name);
  }

  void finish(int id, int balance, Map<String, Integer> inFlight) throws IOException {
    results.put(id, Message.of(id, balance, others().stream().map(inFlight::get).toList()));
    answer(id);
  }

  private void answer(int id) throws IOException {
    if (results.containsKey(id) && requests.containsKey(id)) {
      Message.send(requests.remove(id), Message.Kind.RETURN_SNAPSHOT, results.get(id));
    }
  }

  private void handle(Message message, Socket socket) throws IOException {
    Message content = message.content();
    int number = content.number(1);
    if (message.kind() != Message.Kind.INIT_BRANCH && snapshots == null) {
      early.add(() -> handle(message, socket));
      return;
    }
    switch (message.kind()) {
      case INIT_BRANCH -> start(number, content.messages(2));
      case TRANSFER -> {
        balance += number;
        snapshots.moneyArrived(number, content.text(2));
      }
      case INIT_SNAPSHOT -> snapshots.start(number);
      case MARKER -> snapshots.markerArrived(number, content.text(2));
      case RETRIEVE_SNAPSHOT -> {
        requests.put(number, socket);
        answer(number);
      }
      default -> throw new IOException("unexpected " + message.kind());
    }
  }

  private void start(int money, List<Message> branches) throws IOException {
    opening = money;
    balance = money;
    for (Message branch : branches) {
      if (!branch.text(1).equals(name)) {
        connections.put(branch.text(1), new Socket(branch.text(2), branch.number(3)));
      }
    }
    snapshots = new Snapshots(this);
    // Other branches may have started earlier, and sent messages that arrived before InitBranch.
    for (Task task : early) {
      task.run();
    }
  }

  private void pay() throws IOException {
    int amount = ThreadLocalRandom.current().nextInt(opening / 100, opening / 20 + 1);
    if (amount > 0 && amount <= balance) {
      balance -= amount;
      String to = others().get(ThreadLocalRandom.current().nextInt(connections.size()));
      Message.send(connections.get(to), Message.Kind.TRANSFER, amount, name);
    }
  }

  private void accept(ServerSocket server) throws IOException {
    while (true) {
      Socket socket = server.accept();
      inBackground(() -> read(socket));
    }
  }

  private void read(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    for (Message next = Message.receive(in); next != null; next = Message.receive(in)) {
      Message message = next;
      TASKS.add(() -> handle(message, socket));
    }
  }

  private void remind(int interval) throws IOException {
    while (true) {
      try {
        Thread.sleep(ThreadLocalRandom.current().nextInt(2 * interval));
      } catch (InterruptedException e) {
        return;
      }
      TASKS.add(this::pay);
    }
  }

  private static void inBackground(Task task) {
    Thread thread =
        new Thread(() -> {
          try {
            task.run();
          } catch (IOException e) {
            // The other program has ended.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  public static void main(String[] args) throws Exception {
    Branch branch = new Branch(args[0]);
    int interval = args.length < 3 ? 1_000 : Integer.parseInt(args[2]);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ServerSocket server = new ServerSocket(Integer.parseInt(args[1]), 50, loopback);
    inBackground(() -> branch.accept(server));
    inBackground(() -> branch.remind(interval));
    while (true) {
      TASKS.take().run();
    }
  }
}
