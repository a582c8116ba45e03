package cutline.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/**
 * Copies picocli's classes into a jar for the start-up cache. They are compiled for Java 5, and
 * Java 25 can't cache classes without stack maps. So this program adds the maps.
 */
final class CacheablePicocli {
  private static final ClassFile FORMAT =
      ClassFile.of(
          ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(CommandLine.class.getClassLoader())));

  private static final ClassTransform UPGRADE =
      ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
          .andThen(
              ClassTransform.endHandler(type -> type.withVersion(ClassFile.JAVA_8_VERSION, 0)));

  private CacheablePicocli() {}

  /** The argument is the jar to write. */
  static void main(String[] arguments) throws IOException {
    URL original = CommandLine.class.getProtectionDomain().getCodeSource().getLocation();
    try (ZipInputStream in = new ZipInputStream(original.openStream());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().matches("picocli/.*\\.class")) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          out.write(FORMAT.transformClass(FORMAT.parse(in.readAllBytes()), UPGRADE));
        }
      }
    }
  }
}
