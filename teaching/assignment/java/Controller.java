import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The bank's controller: {@code ./controller TOTAL FILE}. The file has a line {@code NAME HOST
 * PORT} for each branch. You don't need to change this file.
 */
final class Controller {

  public static void main(String[] args) throws IOException, InterruptedException {
    int total = Integer.parseInt(args[0]);
    List<String> names = new ArrayList<>();
    List<Message> members = new ArrayList<>();
    List<Socket> sockets = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of(args[1]))) {
      String[] words = line.replaceFirst("#.*", "").strip().split("\\s+");
      if (words.length == 3) {
        int port = Integer.parseInt(words[2]);
        names.add(words[0]);
        members.add(Message.of(words[0], words[1], port));
        sockets.add(new Socket(words[1], port));
      }
    }
    int share = total / names.size();
    for (int index = 0; index < names.size(); index++) {
      int remainder = index == 0 ? total % names.size() : 0;
      Message.send(sockets.get(index), Message.Kind.INIT_BRANCH, share + remainder, members);
    }
    for (int id = 1; ; id++) {
      Thread.sleep(500);
      Socket first = sockets.get(ThreadLocalRandom.current().nextInt(sockets.size()));
      Message.send(first, Message.Kind.INIT_SNAPSHOT, id);
      System.out.println("snapshot_id: " + id);
      int counted = 0;
      for (int index = 0; index < names.size(); index++) {
        Message.send(sockets.get(index), Message.Kind.RETRIEVE_SNAPSHOT, id);
        Message answer = Message.receive(sockets.get(index).getInputStream());
        Message part = answer.content().messages(1).get(0);
        List<Integer> inFlight = part.numbers(3);
        counted += part.number(2) + inFlight.stream().mapToInt(Integer::intValue).sum();
        List<String> others = new ArrayList<>(names);
        String name = others.remove(index);
        StringBuilder line = new StringBuilder(name + ": " + part.number(2));
        for (int other = 0; other < others.size(); other++) {
          line.append(", %s->%s: %d".formatted(others.get(other), name, inFlight.get(other)));
        }
        System.out.println(line);
      }
      System.out.println("total: " + counted + " of " + total);
    }
  }
}
