package cutline.repository;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DocumentsTest {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
  private static final Pattern PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern CLASS = Pattern.compile("`([A-Z][A-Za-z0-9]+(?:Test|IT))`");

  private static final Pattern METHOD = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
  private static final Pattern COMMAND =
      Pattern.compile(
          "\\./(?:cutline )?(branch|client|controller|cutline-backup|(?<=cutline )[a-z]+)\\b([^`\n\")|]*)");
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");

  private static List<Path> documents() throws IOException {
    return files(".+\\.md");
  }

  @Test
  void aSearchThatFindsNoFilesFails() {
    assertThatThrownBy(() -> sources("cli", "renamed")).hasMessageContaining("renamed");
  }

  @Test
  void everyLinkHasATarget() throws IOException {
    int links = 0;
    for (Path document : documents()) {
      Matcher link = LINK.matcher(Files.readString(document));
      while (link.find()) {
        links++;
        Path target = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
        assertThat(target).as("linked in %s", document).exists();
        if (link.group(2) != null) {
          assertThat(anchors(target)).as("linked in %s", document).contains(link.group(2));
        }
      }
    }
    assertThat(links).isGreaterThan(10);
  }

  @Test
  void everyPageThatTheCodeMentionsExists() throws IOException {
    int pages = 0;
    for (Path source : sources(".+")) {
      for (MatchResult page : PAGE.matcher(read(source)).results().toList()) {
        pages++;
        Path target = ROOT.resolve(page.group(1));
        assertThat(target).as("mentioned in %s", source).exists();
        if (page.group(2) != null) {
          assertThat(anchors(target)).as("mentioned in %s", source).contains(page.group(2));
        }
      }
    }
    assertThat(pages).isGreaterThan(10);
  }

  @Test
  void everyMentionedTestExists() throws IOException {
    List<String> tests =
        files(".+(Test|IT)\\.java").stream().map(file -> file.getFileName().toString()).toList();
    int named = 0;
    for (Path document : documents()) {
      Matcher name = CLASS.matcher(Files.readString(document));
      while (name.find()) {
        named++;
        assertThat(tests).as("named in %s", document).contains(name.group(1) + ".java");
      }
    }
    assertThat(named).isGreaterThan(3);
  }

  @Test
  void everyRequirementHasATestInTheOrdinaryBuild() throws IOException {
    List<String> rows =
        Files.readAllLines(ROOT.resolve("docs/requirements.md")).stream()
            .filter(line -> line.matches("\\| [BC]\\d.*"))
            .toList();
    assertThat(rows).hasSize(17).allMatch(row -> METHOD.matcher(row).find());
    for (MatchResult test : METHOD.matcher(String.join("\n", rows)).results().toList()) {
      String source = Files.readString(files(".+/" + test.group(1) + "\\.java").getFirst());
      assertThat(source)
          .as(test.group())
          .contains("void " + test.group(2) + "(")
          .doesNotContainPattern("@(Tag|Disabled)[^;]*(class |void " + test.group(2) + "\\()");
    }
  }

  @Test
  void everyMentionedOptionOfACommandExists() throws IOException {
    List<Path> texts = documents();
    texts.addAll(sources(".+"));
    int options = 0;
    for (Path text : texts) {
      Matcher command = COMMAND.matcher(read(text));
      while (command.find()) {
        for (String option : options(command.group(2))) {
          options++;
          assertThat(known(command.group(1), command.group(2)))
              .as("%s in %s", command.group(), text)
              .contains(option);
        }
      }
    }
    assertThat(options).isGreaterThan(50);
  }

  @Test
  void optionsMentionedWithoutACommandExistInAllPrograms() throws IOException {
    for (Path source : sources("bank/core", "library/(quic|rocksdb|runtime|tcp)")) {
      for (String option : options(COMMAND.matcher(read(source)).replaceAll(""))) {
        for (String program : List.of("branch", "client", "controller")) {
          assertThat(known(program, "")).as("%s in %s", program, source).contains(option);
        }
      }
    }
  }

  /** Returns the anchors that GitHub derives from a document's headings. */
  private static List<String> anchors(Path document) throws IOException {
    return Files.readAllLines(document).stream()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("^#+ |[^\\w -]", ""))
        .map(heading -> heading.replace(' ', '-'))
        .toList();
  }

  private static List<Path> sources(String... modules) throws IOException {
    return files(
        Stream.of(modules).map(name -> name + "/src/main/java/.+\\.java").toArray(String[]::new));
  }

  /** Fails if a pattern matches nothing, so that moving files can't turn a test off. */
  private static List<Path> files(String... patterns) throws IOException {
    List<Path> all = filesBelow(ROOT);
    List<Path> found = new ArrayList<>();
    for (String pattern : patterns) {
      List<Path> matches =
          all.stream().filter(file -> ROOT.relativize(file).toString().matches(pattern)).toList();
      assertThat(matches).as("files that match %s", pattern).isNotEmpty();
      found.addAll(matches);
    }
    return found;
  }

  /** Leaves out the directories in which builds and running banks delete files. */
  private static List<Path> filesBelow(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          found.add(entry);
        } else if (!entry
            .getFileName()
            .toString()
            .matches("\\..*|target|node_modules|cutline-data")) {
          found.addAll(filesBelow(entry));
        }
      }
    }
    return found;
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file).replaceAll("\"\\s*\\+ \"", "");
  }

  private static List<String> options(String text) {
    return OPTION.matcher(text).results().map(MatchResult::group).toList();
  }

  private static Set<String> known(String command, String arguments) {
    CommandLine whole =
        command.equals("cutline-backup")
            ? cutline.backupcli.Main.commandLine()
            : requireNonNull(
                cutline.cli.Main.commandLine(command).getSubcommands().get(command), command);
    return whole
        .getSubcommands()
        .getOrDefault(arguments.strip().split(" ", 2)[0], whole)
        .getCommandSpec()
        .optionsMap()
        .keySet();
  }
}
