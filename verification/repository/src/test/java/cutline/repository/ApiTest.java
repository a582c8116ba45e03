package cutline.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor.Exports;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the libraries' public API with {@code api.txt}, so that every change to the API shows up
 * in a review. To update {@code api.txt}, run this test with {@code -Dcutline.transcripts=rewrite}.
 */
class ApiTest {

  private static final List<String> LIBRARIES =
      List.of("library/core", "library/api", "library/testkit", "backup/core");

  private static final Pattern OF_ALL =
      Pattern.compile("(?m)^.* (toString|hashCode|equals|values|valueOf)\\(.*\n");

  private static final Pattern NAME = Pattern.compile("(?:class|interface) ([\\w.$]+)");

  private static final Path WRITTEN = Path.of("src/test/resources/api.txt");

  @Test
  void publicApiIsAsRecorded() throws Exception {
    List<String> classes = new ArrayList<>();
    for (String library : LIBRARIES) {
      Path all = Path.of("../..", library, "target", "classes");
      for (Exports exported :
          ModuleFinder.of(all).findAll().iterator().next().descriptor().exports()) {
        String name = exported.source();
        // The first is generated, and the second is exported only to the test kit.
        if (!name.endsWith(".wire") && !name.endsWith(".internal")) {
          try (Stream<Path> files = Files.list(all.resolve(name.replace('.', '/')))) {
            files.map(Path::toString).filter(f -> f.endsWith(".class")).forEach(classes::add);
          }
        }
      }
    }
    String api = publicOnly(classes);
    if (System.getProperty("cutline.transcripts", "").equals("rewrite")) {
      Files.writeString(WRITTEN, api);
    }
    assertThat(api).isEqualTo(Files.readString(WRITTEN));
  }

  private static String name(String type) {
    Matcher name = NAME.matcher(type);
    assertThat(name.find()).isTrue();
    return name.group(1);
  }

  private static String publicOnly(List<String> classes) {
    StringWriter out = new StringWriter();
    List<String> arguments = new ArrayList<>(List.of("-public"));
    classes.stream()
        .sorted(Comparator.comparing(file -> file.replaceFirst(".*/classes/", "")))
        .forEach(arguments::add);
    ToolProvider javap = ToolProvider.findFirst("javap").orElseThrow();
    assertThat(
            javap.run(new PrintWriter(out), new PrintWriter(out), arguments.toArray(String[]::new)))
        .isZero();
    List<String> types =
        Stream.of(out.toString().split("(?m)^Compiled from .*\n"))
            .filter(type -> type.startsWith("public "))
            .toList();
    Set<String> names = types.stream().map(ApiTest::name).collect(Collectors.toSet());
    return types.stream()
        .filter(type -> names.contains(name(type).replaceFirst("\\$.*", "")))
        .map(type -> type.replaceAll("java\\.(lang|util|time)\\.", ""))
        .map(type -> OF_ALL.matcher(type).replaceAll(""))
        .collect(Collectors.joining("\n"));
  }
}
