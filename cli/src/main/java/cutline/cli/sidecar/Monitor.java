package cutline.cli.sidecar;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import cutline.services.Inbox;
import cutline.services.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Serves a sidecar's health, and its metrics in Prometheus's text format. */
final class Monitor {

  record Reply(int status, String text) {}

  /** A little longer than the pool's timeout, whose error says more. */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
  private final Map<String, Callable<Reply>> pages;
  private final Map<String, Future<Reply>> running = new ConcurrentHashMap<>();

  Monitor(Callable<Status> status, Callable<Inbox> inbox) {
    pages =
        Map.of(
            "/health", () -> health(status.call()),
            "/metrics", () -> metrics(status.call(), inbox.call()));
  }

  /** Serves until this process ends. */
  void serve(InetSocketAddress address) throws IOException {
    System.setProperty("jdk.httpserver.maxConnections", "64");
    System.setProperty("sun.net.httpserver.maxReqTime", "5");
    HttpServer server = HttpServer.create(address, 0, "/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply = reply(exchange.getRequestURI().getPath());
      byte[] body = (reply.text() + "\n").getBytes(StandardCharsets.UTF_8);
      boolean hasBody = !exchange.getRequestMethod().equals("HEAD");
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(reply.status(), hasBody ? body.length : -1);
      if (hasBody) {
        exchange.getResponseBody().write(body);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Requests for the same page share one query, so that they can neither use up the connections nor
   * pile up while the database is slow.
   */
  Reply reply(String path) throws InterruptedException {
    Callable<Reply> page = pages.get(path);
    if (page == null) {
      return new Reply(404, "try /health or /metrics");
    }
    Future<Reply> reply =
        running.computeIfAbsent(path, _ -> threads.submit(() -> query(path, page)));
    try {
      // Counting a large inbox may take longer, and Prometheus has its own limit.
      return path.equals("/health")
          ? reply.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          : reply.get();
    } catch (ExecutionException e) {
      return new Reply(
          503, "the database can't be read: " + Objects.requireNonNull(e.getCause()).getMessage());
    } catch (TimeoutException e) {
      return new Reply(503, "the database did not answer in time");
    }
  }

  private Reply query(String path, Callable<Reply> page) throws Exception {
    try {
      return page.call();
    } finally {
      running.remove(path);
    }
  }

  private static Reply health(Status status) {
    String reason = status.stopped() == null ? status.blocked() : status.stopped();
    return reason == null ? new Reply(200, "ok") : new Reply(503, reason);
  }

  private static Reply metrics(Status status, Inbox inbox) {
    Instant backup = status.lastBackup();
    return new Reply(
        200,
        """
        cutline_inbox_waiting %s
        cutline_inbox_oldest_seconds %s
        cutline_messages_unconfirmed %s
        cutline_messages_oldest_seconds %s
        cutline_messages_set_aside %s
        cutline_backup_age_seconds %s\
        """
            .formatted(
                inbox.waiting(),
                inbox.oldest().toSeconds(),
                status.unconfirmed(),
                status.oldest().toSeconds(),
                status.setAside(),
                backup == null ? "NaN" : Duration.between(backup, Instant.now()).toSeconds()));
  }
}
