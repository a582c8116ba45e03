package cutline.console.web;

import cutline.bank.config.ConfigurationException;
import cutline.console.log.WatchedLog;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.json.JavalinJackson3;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.SizeLimitHandler;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sets up the console's HTTP server, with its routes and its limits on connections and requests.
 */
public final class ConsoleServer implements AutoCloseable {

  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);
  static final int MAX_CONNECTIONS = 256;

  private static final int MAX_HEADER_BYTES = 8 * 1024;
  private static final int MAX_BODY_BYTES = 64 * 1024;
  private static final int BACKLOG = 64;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_TRIES = 100;
  private static final Logger LOG = Logger.getLogger(ConsoleServer.class.getName());

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private final int port;
  private final String url;
  final Streams streams;
  private final Javalin server;

  /**
   * If {@code port} is taken, the server uses the next free port. {@code host} is the address as it
   * appears in a URL.
   */
  public ConsoleServer(
      InetAddress address,
      int port,
      String host,
      AccessKeys keys,
      WatchedLog log,
      @Nullable Origin origin,
      Duration idle)
      throws IOException {
    ServerSocketChannel socket = listen(address, port);
    this.port = socket.socket().getLocalPort();
    String authority = host + ":" + this.port;
    this.url = "http://" + authority;
    String run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    WatchedLogs logs = new WatchedLogs(log, origin);
    this.streams = new Streams(run, logs);
    this.server =
        Javalin.create(config -> {
          configure(config, socket, idle);
          new AccessControl(authority, keys).register(config.routes);
          new LogApi(run, logs).register(config.routes);
          new CommandApi(logs).register(config.routes);
          new SimulationApi(logs).register(config.routes);
          config.routes.get("/api/events", streams::listen);
          PageFiles.register(config.routes);
          errors(config.routes);
        });
    server.start();
  }

  private static ServerSocketChannel listen(InetAddress address, int port) throws IOException {
    int last = port == 0 ? 0 : Math.min(MAX_PORT, port + MAX_TRIES - 1);
    for (int tried = port; ; tried++) {
      ServerSocketChannel socket = ServerSocketChannel.open();
      try {
        return socket.bind(new InetSocketAddress(address, tried), BACKLOG);
      } catch (IOException | RuntimeException e) {
        socket.close();
        if (tried == last || !(e instanceof BindException)) {
          throw e;
        }
      }
    }
  }

  private static void configure(JavalinConfig config, ServerSocketChannel socket, Duration idle) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    config.concurrency.useVirtualThreads = true;
    config.http.prefer405over404 = true;
    config.http.maxRequestSize = MAX_BODY_BYTES;
    config.jsonMapper(new JavalinJackson3(JSON, true));
    config.jetty.modifyHttpConfiguration(http -> {
      http.setRequestHeaderSize(MAX_HEADER_BYTES);
      http.setSendServerVersion(false);
    });
    config.jetty.addConnector((jetty, http) -> connector(jetty, http, socket, idle));
    config.jetty.modifyServer(jetty -> {
      NetworkConnectionLimit limit = new NetworkConnectionLimit(MAX_CONNECTIONS, jetty);
      // When the number of connections reaches the limit, idle connections are closed after this
      // shorter timeout. Streams are never idle for that long.
      limit.setEndPointIdleTimeout(2 * Streams.KEEP_ALIVE_INTERVAL.toMillis());
      jetty.addBean(limit);
      jetty.setHandler(new SizeLimitHandler(MAX_BODY_BYTES, -1));
    });
  }

  private static Connector connector(
      Server jetty, HttpConfiguration http, ServerSocketChannel socket, Duration idle) {
    ServerConnector connector = new ServerConnector(jetty, 1, 1, new HttpConnectionFactory(http));
    connector.setIdleTimeout(idle.toMillis());
    connector.setHost(socket.socket().getInetAddress().getHostAddress());
    try {
      connector.open(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return connector;
  }

  private static void errors(RoutesConfig routes) {
    routes.exception(
        HttpResponseException.class,
        (e, request) -> refuse(request, e.getStatus(), String.valueOf(e.getMessage())));
    routes.exception(
        HttpException.RuntimeException.class,
        (e, request) -> refuse(request, e.getCode(), String.valueOf(e.getReason())));
    routes.exception(
        ConfigurationException.class,
        (e, request) -> refuse(request, 400, String.valueOf(e.getMessage())));
    routes.exception(JacksonException.class, (e, request) -> refuse(request, 400, malformed(e)));
    routes.exception(
        Exception.class,
        (e, request) -> {
          LOG.log(Level.SEVERE, "the page's server failed to answer " + request.path(), e);
          refuse(request, 500, "This is a bug in Cutline. Please report it.");
        });
  }

  private static String malformed(JacksonException e) {
    return e.getPath().isEmpty()
        ? "The request's body is malformed at column " + e.getLocation().getColumnNr() + "."
        : "\"%s\" is unknown or has an invalid value."
            .formatted(e.getPath().getLast().getPropertyName());
  }

  /**
   * Reads a small body before responding. Otherwise, a client that is still sending may lose the
   * response when the connection closes (RFC 9112, section 9.6).
   */
  private static void refuse(Context request, int status, String sentence) {
    if (request.contentLength() <= MAX_BODY_BYTES) {
      try {
        request.bodyInputStream().readNBytes(MAX_BODY_BYTES);
      } catch (IOException | RuntimeException e) {
        // The body is too large, or the client has stopped sending. Respond anyway.
      }
    }
    request.status(status).json(Map.of("error", sentence));
  }

  public int port() {
    return port;
  }

  public String url() {
    return url;
  }

  @Override
  public void close() {
    streams.close();
    server.stop();
  }
}
