package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requires Javadoc for everything that the library's modules export, even only to each other.
 * Javac's own check would also demand a tag for every parameter and result.
 */
class JavadocTest {

  @ParameterizedTest
  @ValueSource(
      strings = {"api", "core", "postgres", "quic", "rocksdb", "runtime", "tcp", "testkit"})
  void everyExportedMemberHasJavadoc(String module) throws IOException {
    Path sources = Path.of("..", module, "src/main/java");
    String descriptor = Files.readString(sources.resolve("module-info.java"));
    List<Path> exported =
        Pattern.compile("exports ([\\w.]+)")
            .matcher(descriptor)
            .results()
            .map(name -> sources.resolve(name.group(1).replace('.', '/')))
            .toList();
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    List<String> missing = new ArrayList<>();
    try (Stream<Path> all = Files.walk(sources);
        var manager = javac.getStandardFileManager(null, null, UTF_8)) {
      List<Path> files =
          all.filter(file -> Files.isRegularFile(file) && exported.contains(file.getParent()))
              .toList();
      assertThat(files).isNotEmpty();
      var task =
          (JavacTask)
              javac.getTask(
                  null, manager, null, null, null, manager.getJavaFileObjectsFromPaths(files));
      for (CompilationUnitTree file : task.parse()) {
        for (Tree type : file.getTypeDecls()) {
          check(Trees.instance(task), new TreePath(new TreePath(file), type), missing);
        }
      }
    }
    assertThat(missing).as("declarations without Javadoc").isEmpty();
  }

  private static void check(Trees trees, TreePath path, List<String> missing) {
    if (!needsJavadoc(path)) {
      return;
    }
    if (trees.getDocComment(path) == null) {
      CompilationUnitTree file = path.getCompilationUnit();
      long start = trees.getSourcePositions().getStartPosition(file, path.getLeaf());
      missing.add(file.getSourceFile().getName() + ":" + file.getLineMap().getLineNumber(start));
    }
    if (path.getLeaf() instanceof ClassTree type) {
      type.getMembers().forEach(member -> check(trees, new TreePath(path, member), missing));
    }
  }

  private static boolean needsJavadoc(TreePath path) {
    ModifiersTree modifiers =
        switch (path.getLeaf()) {
          case ClassTree type -> type.getModifiers();
          case MethodTree method -> method.getModifiers();
          case VariableTree field -> field.getModifiers();
          default -> null;
        };
    if (modifiers == null
        || modifiers.getAnnotations().stream()
            .anyMatch(each -> each.toString().equals("@Override"))) {
      return false;
    }
    Set<Modifier> flags = modifiers.getFlags();
    return path.getParentPath().getLeaf().getKind() == Tree.Kind.INTERFACE
        ? !flags.contains(Modifier.PRIVATE)
        : flags.contains(Modifier.PUBLIC) || flags.contains(Modifier.PROTECTED);
  }
}
