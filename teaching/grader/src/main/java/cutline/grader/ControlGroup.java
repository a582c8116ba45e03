package cutline.grader;

import java.io.IOException;
import java.util.List;

/**
 * Limits the memory and the processes of one submission, all its programs together, with a Linux
 * control group. Under version 2 of control groups, systemd creates the group. Under version 1,
 * only root can.
 */
final class ControlGroup {

  private static final long MAX_MEMORY = 2L << 30;
  private static final int MAX_THREADS = 2_000;

  /**
   * Runs its arguments in new groups, which it empties and removes afterwards, even if it is
   * killed.
   */
  private static final String VERSION_1 =
      """
      own() { echo "/sys/fs/cgroup/$1$(sed -n "s/^[0-9]*:$1://p" /proc/$$/cgroup)/cutline-$$"; }
      memory=$(own memory) pids=$(own pids)
      mkdir "$memory" "$pids" || exit
      {
        while kill -0 $$; do sleep 1; done
        for _ in 1 2 3; do kill -9 $(cat "$pids/cgroup.procs"); sleep 1; rmdir "$memory" "$pids" && break; done
      } </dev/null >/dev/null 2>&1 &
      echo %d >"$memory/memory.limit_in_bytes" && echo 0 >"$memory/memory.swappiness" && echo %d >"$pids/pids.max" &&
        echo $$ >"$memory/cgroup.procs" && echo $$ >"$pids/cgroup.procs" && exec "$@"
      """
          .formatted(MAX_MEMORY, MAX_THREADS);

  /** Checks the limit, because systemd ignores one that it can't enforce. */
  private static final String VERSION_2 =
      """
      [ "$(id -u)" = 0 ] && manager=system || manager=user
      # Since version 253, systemd would stop the whole group if one program runs out of memory.
      [ "$(systemd-run --version | sed -n "s/^systemd \\([0-9]*\\).*/\\1/p")" -lt 253 ] && oom= || oom=-pOOMPolicy=continue
      exec systemd-run --$manager --scope --quiet --collect $oom -p MemoryMax=%1$d -p MemorySwapMax=0 -p TasksMax=%2$d \\
        sh -c 'sed -n "s|^0::\\(.*\\)|/sys/fs/cgroup\\1/memory.max|p" /proc/self/cgroup | xargs grep -qx %1$d && exec "$@"' sh "$@"
      """
          .formatted(MAX_MEMORY, MAX_THREADS);

  private ControlGroup() {}

  /**
   * Returns the start of a command that runs the rest in a new group; empty if this machine can't.
   */
  static List<String> prefix() throws InterruptedException {
    for (String script : List.of(VERSION_2, VERSION_1)) {
      try {
        Sandbox.execute(List.of("sh", "-c", script, "sh", "true"));
        return List.of("sh", "-c", script, "sh");
      } catch (IOException e) {
        // The other version may work.
      }
    }
    return List.of();
  }
}
