package cutline.grader;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Isolates a submission with bubblewrap, in two layers. The outer layer gives the {@link Worker} a
 * network of its own, and scratch space that vanishes with it. Each program runs in an inner layer,
 * which shares that network, but hides all other processes and the user's files.
 *
 * @param submission the submission's folder. The programs find a copy there.
 * @param shared what the programs may read besides the system's files
 * @param hidden folders that the programs can't read even if they are inside a shared one
 */
record Sandbox(Path submission, List<Path> shared, List<Path> hidden) {

  static final String SCRATCH = "/dev/shm";

  private static final Path JDK = Path.of(System.getProperty("java.home"));
  private static final String COPY = SCRATCH + "/submission";
  private static final String TMPFS = "--size " + (1 << 29) + " --tmpfs ";
  private static final String NOBODY = "65534";
  private static final List<String> SYSTEM = words("/usr /bin /sbin /lib /lib32 /lib64 /etc /opt");
  private static final List<String> VARIABLES = words("PATH LANG LC_ALL JAVA_HOME");

  private static final String OUTER =
      "bwrap --die-with-parent --unshare-net --dev-bind / / " + TMPFS + SCRATCH;

  /**
   * Each program gets a new /tmp, or it could plant links where the next sandbox mounts something.
   */
  private static final String INNER =
      ("bwrap --die-with-parent --new-session --unshare-all --share-net --unshare-user "
              + "--disable-userns --hostname localhost --proc /proc --dev /dev --setenv HOME /tmp "
              + "%s/tmp %1$s/dev/shm")
          .formatted(TMPFS);

  /**
   * Many branches find their own address by connecting a UDP socket to a public one, which needs a
   * route. This one leads back into the sandbox.
   */
  private static final String ROUTE =
      "PATH=$PATH:/usr/sbin ip route add default dev lo src 127.0.0.1"
          + " && exec setpriv --ambient-caps=-all --inh-caps=-all \"$@\"";

  /** If memory runs out, Linux kills a program rather than the grader. */
  private static final String SHELL =
      "--remount-ro /dev --remount-ro / choom -n 1000 -- prlimit --nproc=2000 --core=0 sh -c";

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  /**
   * Even in a sandbox, root could read /etc/shadow and change /dev/null. So root runs the programs
   * as nobody.
   */
  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /**
   * Returns the start of a command for the outer layer. It mounts shared files where any user can
   * reach them.
   */
  List<String> outer() {
    List<String> command = new ArrayList<>(words(OUTER));
    shared.forEach(path -> command.addAll(List.of("--ro-bind", path.toString(), mountPoint(path))));
    command.addAll(route());
    return command;
  }

  private static List<String> route() {
    return List.of("--cap-add", isRoot() ? "ALL" : "CAP_NET_ADMIN", "sh", "-c", ROUTE, "sh");
  }

  private String mountPoint(Path path) {
    return SCRATCH + "/shared" + shared.indexOf(path);
  }

  private static List<String> inner() {
    String user =
        isRoot() ? "setpriv --clear-groups --reuid %s --regid %1$s ".formatted(NOBODY) : "";
    List<String> command = new ArrayList<>(words(user + INNER));
    SYSTEM.forEach(path -> command.addAll(List.of("--ro-bind-try", path, path)));
    return command;
  }

  /** Throws if this machine can't run both layers. */
  static void check() throws IOException, InterruptedException {
    try {
      execute(
          Stream.of(words(OUTER), route(), inner(), words(SHELL + " true"))
              .flatMap(List::stream)
              .toList());
    } catch (IOException e) {
      throw new IOException(
          "the sandbox doesn't work here (%s); install bubblewrap 0.8 or later and iproute2 on Linux. For your own bank, or code that you trust with all your files, add --no-sandbox"
              .formatted(e.getMessage()),
          e);
    }
  }

  /** Returns Cutline's JDK and these files, as a value for {@link #shared}. */
  static List<Path> readable(List<Path> files) throws IOException {
    List<Path> readable = new ArrayList<>(List.of(JDK));
    for (Path file : files) {
      readable.add(file.toRealPath());
    }
    return readable;
  }

  /** Copies the submission, without following links. Call this in the outer layer. */
  void prepare() throws IOException, InterruptedException {
    try {
      execute(List.of("cp", "-RPx", "--preserve=timestamps", submission.toString(), COPY));
    } catch (IOException e) {
      throw new IOException(
          "%s can't be copied into the sandbox (%s); the bank needs a readable folder of at most 512 MiB"
              .formatted(submission, e.getMessage()),
          e);
    }
    execute(List.of("chmod", "-R", "u+w", COPY));
    if (isRoot()) {
      execute(List.of("chown", "-RhP", NOBODY + ":" + NOBODY, COPY));
    }
  }

  static void execute(List<String> command) throws IOException, InterruptedException {
    // In the submission's folder, a PATH with "." would run its programs outside the sandbox.
    Process process =
        new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true).start();
    Output output = new Output(process.getInputStream());
    if (process.waitFor() != 0) {
      output.awaitEnd();
      throw new IOException(String.join(" ", output.lastLines()));
    }
  }

  /** Prepares a shell command to run in the inner layer, where it can also read {@code file}. */
  ProcessBuilder program(String shellCommand, Path file) {
    List<String> command = inner();
    shared.forEach(path -> command.addAll(List.of("--ro-bind", mountPoint(path), path.toString())));
    hidden.forEach(path -> command.addAll(List.of("--size", "4096", "--tmpfs", path.toString())));
    command.addAll(List.of("--ro-bind", file.toString(), file.toString()));
    command.addAll(
        List.of("--bind", COPY, submission.toString(), "--chdir", submission.toString()));
    command.addAll(words(SHELL));
    command.add(shellCommand);
    ProcessBuilder process = new ProcessBuilder(command).redirectInput(new File("/dev/null"));
    process.environment().keySet().retainAll(VARIABLES);
    // The PATH may reach the JDK only through a link in the user's home, which is hidden. An older
    // java in /usr/bin couldn't run what this JDK has compiled.
    process.environment().computeIfPresent("PATH", (_, path) -> JDK.resolve("bin") + ":" + path);
    return process;
  }
}
