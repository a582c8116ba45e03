package cutline.testkit;

import cutline.api.Codec;
import java.io.IOException;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A compiled copy of an example that is tested with the kit. */
record Example(String project, ClassLoader loader) {

  Example(String project, Path classes) throws IOException {
    this(
        project,
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, Example.class.getClassLoader()));
  }

  /** See {@link Sources#compile} for the replacements. */
  static Example compile(String project, Path directory, String... replacements)
      throws IOException {
    Sources.compile(sources(project), directory, replacements);
    return new Example(project, directory);
  }

  static List<Path> sources(String... projects) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String project : projects) {
      try (Stream<Path> files = Files.walk(Path.of("../../examples", project, "src"))) {
        files.filter(Files::isRegularFile).forEach(sources::add);
      }
    }
    return sources;
  }

  private Method method(String name, Class<?>... parameters) throws Exception {
    String test = Character.toUpperCase(project.charAt(0)) + project.substring(1) + "Test";
    Method method = loader.loadClass(project + "." + test).getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  void test(String name) throws Exception {
    Constructor<?> constructor = method(name).getDeclaringClass().getDeclaredConstructor();
    constructor.setAccessible(true);
    method(name).invoke(constructor.newInstance());
  }

  @SuppressWarnings("unchecked")
  Codec<Object, Object> codec() throws Exception {
    return (Codec<Object, Object>)
        loader.loadClass(project + ".Message").getField("CODEC").get(null);
  }

  @SuppressWarnings("unchecked")
  Consumer<Scenario<Object, Object>> scenario() throws Exception {
    return MethodHandleProxies.asInterfaceInstance(
        Consumer.class, MethodHandles.lookup().unreflect(method("scenario", Scenario.class)));
  }

  Summary explore(long first, long last, Consumer<Scenario<Object, Object>> more) throws Exception {
    return TestSystem.explore(codec(), first, last, scenario().andThen(more));
  }

  Summary explore(long first, long last) throws Exception {
    return explore(first, last, _ -> {});
  }

  /** Returns the failure of a run, or with an empty {@code run}, of the first seed that fails. */
  String failure(String run) {
    return Stories.of(() -> {
      if (run.isEmpty()) {
        explore(1, 200);
      } else {
        TestSystem.replay(codec(), run, scenario());
      }
    });
  }

  /** Returns the steps of some seeds, with every kind of fault. */
  String steps() throws Exception {
    StringBuilder steps = new StringBuilder();
    explore(
        1,
        10,
        scenario -> {
          scenario.atEnd.clear();
          scenario.atEnd(
              "", _ -> !steps.append(String.join("\n", scenario.system().steps())).isEmpty());
        });
    return steps.toString();
  }
}
