package cutline.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/**
 * The build runs this program to convert picocli's classes to a recent class file format. The JVM's
 * AOT cache, which makes commands start faster, can't contain classes that were compiled for Java
 * 5.
 */
public final class RecentClasses {

  private RecentClasses() {}

  public static void main(String[] jar) throws IOException {
    ClassFile format = ClassFile.of(StackMapsOption.GENERATE_STACK_MAPS);
    ClassFileVersion recent = ClassFileVersion.of(ClassFile.JAVA_21_VERSION, 0);
    ClassTransform renewal =
        // Rebuild all method bodies, although nothing in them changes. Otherwise, they would be
        // copied without the stack maps that the new class file format requires.
        ClassTransform.transformingMethodBodies((body, element) -> body.with(element))
            .andThen((type, element) ->
                type.with(element instanceof ClassFileVersion ? recent : element));
    try (FileSystem files = FileSystems.newFileSystem(Path.of(jar[0]));
        Stream<Path> found = Files.walk(files.getPath("picocli"))) {
      List<Path> classes = found.filter(file -> file.toString().endsWith(".class")).toList();
      for (Path file : classes) {
        // Keep the modification time, so that building the same sources again produces the same
        // jar.
        FileTime time = Files.getLastModifiedTime(file);
        Files.write(file, format.transformClass(format.parse(file), renewal));
        Files.setLastModifiedTime(file, time);
      }
    }
  }
}
