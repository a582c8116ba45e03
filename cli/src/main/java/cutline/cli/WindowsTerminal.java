package cutline.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.Arrays;

/**
 * Turns on UTF-8 and colors in a Windows terminal, which shows neither correctly unless a program
 * asks for them.
 */
final class WindowsTerminal {

  private static final int UTF_8 = 65_001;
  private static final int STANDARD_OUTPUT = -11;
  private static final int STANDARD_ERROR = -12;
  private static final int ESCAPE_SEQUENCES = 0x4;

  private WindowsTerminal() {}

  /** Switches the console to UTF-8 until this program exits, and turns on escape sequences. */
  static void prepare() {
    Object before = call(JAVA_INT, "GetConsoleOutputCP");
    if (!before.equals(UTF_8) && !call(JAVA_INT, "SetConsoleOutputCP", UTF_8).equals(0)) {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> call(JAVA_INT, "SetConsoleOutputCP", before)));
    }
    MemorySegment mode = Arena.ofAuto().allocate(JAVA_INT);
    for (int stream : new int[] {STANDARD_OUTPUT, STANDARD_ERROR}) {
      Object handle = call(ADDRESS, "GetStdHandle", stream);
      if (!call(JAVA_INT, "GetConsoleMode", handle, mode).equals(0)) {
        call(JAVA_INT, "SetConsoleMode", handle, mode.get(JAVA_INT, 0) | ESCAPE_SEQUENCES);
      }
    }
  }

  @SuppressWarnings("restricted")
  private static Object call(MemoryLayout result, String function, Object... arguments) {
    MemoryLayout[] types =
        Arrays.stream(arguments)
            .map(argument -> argument instanceof Integer ? JAVA_INT : ADDRESS)
            .toArray(MemoryLayout[]::new);
    try {
      return Linker.nativeLinker()
          .downcallHandle(
              SymbolLookup.libraryLookup("kernel32", Arena.global()).findOrThrow(function),
              FunctionDescriptor.of(result, types))
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new AssertionError("every Windows has " + function, e);
    }
  }
}
