package cutline.grader;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A solution of the bank assignment, with a new connection for each message. A branch sends its
 * next message to another branch only after that branch has confirmed the last one.
 *
 * <p>Its arguments are {@code MISTAKE branch NAME PORT INTERVAL} or {@code MISTAKE controller TOTAL
 * FILE}. {@code MISTAKE} is {@code none}, or the name of a mistake to make.
 */
final class Bank {

  private static final int INIT = 1;
  private static final int TRANSFER = 2;
  private static final int INIT_SNAPSHOT = 3;
  private static final int MARKER = 4;
  private static final int RETRIEVE = 5;
  private static final int RETURN = 6;

  /** What a branch has recorded for a snapshot. */
  private static final class Part {
    final long balance;
    final Map<String, Long> channels = new TreeMap<>();
    final Set<String> open;

    Part(long balance, Set<String> senders) {
      this.balance = balance;
      this.open = new HashSet<>(senders);
      senders.forEach(sender -> channels.put(sender, 0L));
    }
  }

  private record Peer(String host, int port, ExecutorService sender) {}

  private static String mistake = "";

  private final String name;
  private final Map<String, Peer> peers = new TreeMap<>();
  private final Map<Long, Part> parts = new TreeMap<>();
  private long opening;
  private long balance;

  private Bank(String name) {
    this.name = name;
  }

  public static void main(String[] args) throws Exception {
    mistake = args[0];
    if (args[1].equals("controller")) {
      control(Long.parseLong(args[2]), Files.readAllLines(Path.of(args[3])));
      return;
    }
    Bank branch = new Bank(args[2]);
    try (ServerSocket server = new ServerSocket(Integer.parseInt(args[3]), 100)) {
      Thread.ofPlatform().start(() -> branch.pay(Integer.parseInt(args[4])));
      while (true) {
        Socket socket = server.accept();
        Thread.ofPlatform().start(() -> branch.serve(socket));
      }
    }
  }

  // ---------------------------------------------------------------- messages

  private static Field number(long... numbers) {
    Field.Builder field = Field.newBuilder();
    for (long number : numbers) {
      field.addVarint(number);
    }
    return field.build();
  }

  private static Field text(String text) {
    return Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text)).build();
  }

  private static Field message(Field... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int index = 0; index < fields.length; index++) {
      message.mergeField(index + 1, fields[index]);
    }
    return Field.newBuilder().addLengthDelimited(message.build().toByteString()).build();
  }

  private static UnknownFieldSet content(ByteString message) throws IOException {
    return UnknownFieldSet.parseFrom(message);
  }

  private static long number(UnknownFieldSet message, int field) {
    return message.hasField(field) ? message.getField(field).getVarintList().getFirst() : 0;
  }

  private static String text(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList().getFirst().toStringUtf8();
  }

  /** Each message follows its length, in four bytes. */
  private static void write(Socket socket, int kind, Field content) throws IOException {
    byte[] message = UnknownFieldSet.newBuilder().mergeField(kind, content).build().toByteArray();
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(message.length);
    out.write(message);
  }

  private static UnknownFieldSet read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] message = new byte[in.readInt()];
    in.readFully(message);
    return UnknownFieldSet.parseFrom(message);
  }

  // ------------------------------------------------------------------ branch

  private void serve(Socket socket) {
    try (socket) {
      UnknownFieldSet message = read(socket);
      int kind = message.asMap().keySet().iterator().next();
      UnknownFieldSet content = content(message.getField(kind).getLengthDelimitedList().getFirst());
      synchronized (this) {
        while (kind != INIT && peers.isEmpty()) {
          wait();
        }
        switch (kind) {
          case INIT -> start(content);
          case TRANSFER -> receive(text(content, 2), number(content, 1));
          case INIT_SNAPSHOT -> record(number(content, 1));
          case MARKER -> {
            if (!parts.containsKey(number(content, 1))) {
              record(number(content, 1));
            }
            requireNonNull(parts.get(number(content, 1))).open.remove(text(content, 2));
          }
          case RETRIEVE -> write(socket, RETURN, message(part(number(content, 1))));
          default -> throw new IOException("unknown message " + kind);
        }
        notifyAll();
      }
      socket.getOutputStream().write(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void start(UnknownFieldSet init) throws IOException {
    opening = number(init, 1);
    balance = opening;
    for (ByteString each : init.getField(2).getLengthDelimitedList()) {
      UnknownFieldSet branch = content(each);
      if (!text(branch, 1).equals(name)) {
        ExecutorService sender =
            mistake.equals("does-not-confirm")
                ? Executors.newCachedThreadPool()
                : Executors.newSingleThreadExecutor();
        peers.put(text(branch, 1), new Peer(text(branch, 2), (int) number(branch, 3), sender));
      }
    }
  }

  private void receive(String sender, long amount) {
    balance += amount;
    for (Part part : parts.values()) {
      if (part.open.contains(sender)) {
        part.channels.merge(sender, amount, Long::sum);
      }
    }
  }

  private void record(long snapshot) {
    parts.put(snapshot, new Part(balance, peers.keySet()));
    peers.keySet().forEach(peer -> send(peer, MARKER, snapshot));
  }

  private Field part(long snapshot) throws InterruptedException {
    while (!parts.containsKey(snapshot) || !parts.get(snapshot).open.isEmpty()) {
      wait();
    }
    Part part = parts.get(snapshot);
    long[] amounts = part.channels.values().stream().mapToLong(Long::longValue).toArray();
    return message(number(snapshot), number(part.balance), number(amounts));
  }

  private void send(String to, int kind, long number) {
    Peer peer = requireNonNull(peers.get(to));
    if (mistake.equals("sends-with-lock")) {
      deliver(peer, kind, number);
    } else {
      peer.sender().execute(() -> deliver(peer, kind, number));
    }
  }

  private void deliver(Peer peer, int kind, long number) {
    try (Socket socket = new Socket(peer.host(), peer.port())) {
      write(socket, kind, message(number(number), text(name)));
      if (!mistake.equals("does-not-confirm")) {
        socket.getInputStream().read();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void pay(int interval) {
    while (true) {
      try {
        Thread.sleep(ThreadLocalRandom.current().nextInt(2 * interval));
      } catch (InterruptedException e) {
        return;
      }
      synchronized (this) {
        long amount = ThreadLocalRandom.current().nextLong(opening / 100, opening / 20 + 1);
        if (!peers.isEmpty() && amount <= balance) {
          List<String> names = new ArrayList<>(peers.keySet());
          balance -= amount;
          send(names.get(ThreadLocalRandom.current().nextInt(names.size())), TRANSFER, amount);
        }
      }
    }
  }

  // -------------------------------------------------------------- controller

  private static void control(long total, List<String> branches) throws Exception {
    Field.Builder members = Field.newBuilder();
    for (String branch : branches) {
      String[] parts = branch.split(" ", 3);
      members.mergeFrom(message(text(parts[0]), text(parts[1]), number(Long.parseLong(parts[2]))));
    }
    for (int index = 0; index < branches.size(); index++) {
      long share = total / branches.size() + (index < total % branches.size() ? 1 : 0);
      ask(branches.get(index), INIT, message(number(share), members.build()));
    }
    for (long snapshot = 1; ; snapshot++) {
      Thread.sleep(100);
      String first = branches.get(ThreadLocalRandom.current().nextInt(branches.size()));
      ask(first, INIT_SNAPSHOT, message(number(snapshot)));
      System.out.println("snapshot_id: " + snapshot);
      for (String branch : branches) {
        Field returned = ask(branch, RETRIEVE, message(number(snapshot)));
        UnknownFieldSet part =
            content(
                content(returned.getLengthDelimitedList().getFirst())
                    .getField(1)
                    .getLengthDelimitedList()
                    .getFirst());
        System.out.println(
            branch.split(" ", 3)[0]
                + ": "
                + number(part, 2)
                + " "
                + part.getField(3).getVarintList());
      }
    }
  }

  /** Sends a message, and returns the answer to {@code RETRIEVE}. */
  private static Field ask(String branch, int kind, Field content) throws IOException {
    String[] parts = branch.split(" ", 3);
    try (Socket socket = new Socket(parts[1], Integer.parseInt(parts[2]))) {
      write(socket, kind, content);
      return kind == RETRIEVE ? read(socket).getField(RETURN) : content;
    }
  }
}
