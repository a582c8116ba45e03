package cutline.services;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Creates the library's threads. */
final class Threads {

  /** Runs work that mostly waits, while the caller does something else. */
  static final ExecutorService POOL =
      Executors.newCachedThreadPool(work -> create("cutline", work));

  private Threads() {}

  /** Handlers must not inherit thread-local values, such as a web request's tenant. */
  static Thread create(String name, Runnable work) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .inheritInheritableThreadLocals(false)
            .unstarted(work);
    // Turning off inheritance also resets the context class loader, which Spring Boot needs.
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    return thread;
  }
}
