package cutline.cli.testing;

import cutline.cli.Main;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Packs the classes under test into jars, with a cache that lets them start much faster. The JVM
 * can't cache classes from directories. Building the cache takes a while, so all test JVMs share
 * it.
 */
final class PackagedProgram {

  private static final Path DIRECTORY = Path.of("target", "program").toAbsolutePath();
  private static final Path JAR = DIRECTORY.resolve("program.jar");
  private static final Path CACHE = DIRECTORY.resolve("program.aot");
  private static final Path VERSION = DIRECTORY.resolve("version");

  /** The JVM options that run the program. */
  static final List<String> OPTIONS = options();

  private PackagedProgram() {}

  private static List<String> options() {
    List<Path> classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(Path::of)
            .filter(entry -> entry.isAbsolute() && Files.exists(entry))
            .filter(entry -> !entry.endsWith("test-classes"))
            .toList();
    try (FileChannel lock =
        FileChannel.open(
            Files.createDirectories(DIRECTORY).resolve("lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      String version = version(classPath);
      if (!Files.exists(VERSION) || !Files.readString(VERSION).equals(version)) {
        Files.deleteIfExists(CACHE);
        Files.deleteIfExists(DIRECTORY.resolve("picocli.jar"));
        writeJar(classPath);
        train();
        Files.writeString(VERSION, version);
      }
    } catch (IOException | InterruptedException | URISyntaxException e) {
      throw new IllegalStateException("can't pack the program in " + DIRECTORY, e);
    }
    return CACHE.toFile().length() > 0
        ? List.of("-XX:AOTCache=" + CACHE, "-jar", JAR.toString())
        : List.of("-jar", JAR.toString());
  }

  /** Returns a text that changes whenever the JVM or a class does. */
  private static String version(List<Path> classPath) throws IOException {
    List<String> lines = new ArrayList<>(Program.JAVA);
    lines.add(Runtime.version().toString());
    for (Path entry : classPath) {
      for (Path file : files(entry)) {
        lines.add(file + " " + Files.getLastModifiedTime(file));
      }
    }
    return String.join("\n", lines);
  }

  private static List<Path> files(Path entry) throws IOException {
    try (Stream<Path> files = Files.walk(entry)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static void writeJar(List<Path> classPath) throws IOException, URISyntaxException {
    List<String> links = new ArrayList<>(List.of("picocli.jar"));
    for (Path entry : classPath) {
      Path jar = Files.isDirectory(entry) ? pack(entry, links.size() + ".jar") : entry;
      // The JVM can't cache classes if the manifest contains absolute paths.
      Path relative = DIRECTORY.toRealPath().relativize(jar.toRealPath());
      links.add(new URI(null, null, relative.toString(), null).toASCIIString());
    }
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
    attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", links));
    new JarOutputStream(Files.newOutputStream(JAR), manifest).close();
  }

  private static Path pack(Path classes, String name) throws IOException {
    Path file = DIRECTORY.resolve(name);
    try (JarOutputStream jar =
        new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      for (Path each : files(classes)) {
        jar.putNextEntry(new JarEntry(classes.relativize(each).toString()));
        Files.copy(each, jar);
      }
    }
    return file;
  }

  /** Trains in the same way as the launchers' {@code cache.sh}, but records only one cache. */
  private static void train() throws IOException, InterruptedException {
    Path work = Files.createTempDirectory(DIRECTORY, "training");
    java(work, "-cp", JAR.toString(), "cutline.cli.CacheablePicocli", "picocli.jar");
    Files.move(
        work.resolve("picocli.jar"),
        DIRECTORY.resolve("picocli.jar"),
        StandardCopyOption.ATOMIC_MOVE);
    java(
        work,
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-AOTRecordTraining",
        "-XX:AOTCacheOutput=" + CACHE,
        "-cp",
        JAR.toString(),
        "cutline.cli.StartUpTraining");
  }

  private static void java(Path work, String... arguments)
      throws IOException, InterruptedException {
    Path log = work.resolve("log");
    ProcessBuilder java =
        new ProcessBuilder(Stream.concat(Program.JAVA.stream(), Stream.of(arguments)).toList())
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    java.environment().put("CUTLINE_RUNTIME_DIR", work.resolve("banks").toString());
    if (java.start().waitFor() != 0) {
      throw new IOException("the training has failed; see " + log);
    }
  }
}
