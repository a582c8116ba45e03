import java.lang.foreign.*;

/**
 * Locks the file on standard input, because macOS has no {@code flock} command. The kernel releases
 * the lock once all processes that inherited the open file have ended, even if they were killed.
 */
void main() throws Throwable {
  var linker = Linker.nativeLinker();
  var flock =
      linker.downcallHandle(
          linker.defaultLookup().findOrThrow("flock"),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  int exclusive = 2;
  int withoutWaiting = 4;
  if ((int) flock.invokeExact(0, exclusive | withoutWaiting) != 0) {
    System.err.println("Waiting for another start of Cutline to finish the build ...");
    if ((int) flock.invokeExact(0, exclusive) != 0) {
      System.err.println(
          "This file system doesn't support locks: don't start Cutline again until it is built.");
    }
  }
}
