package cutline.console.web;

import static java.util.stream.Collectors.joining;

import cutline.console.log.Command;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys.Access;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.javalin.http.HttpStatus;
import io.javalin.http.UnauthorizedResponse;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks the {@code Host} and {@code Origin} headers and the key of each request. A route without a
 * role accepts any valid key, and the page's own files need no key. The key is not a cookie,
 * because browsers would also send a cookie to other servers on the same host.
 */
final class AccessControl {

  private static final String POLICY =
      "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none';"
          + " object-src 'none'";

  private static final String ACCESS = "cutline.access";

  /** The port can be any, because a tunnel such as {@code ssh -L} has its own. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d{1,5})?");

  private final String authority;
  private final AccessKeys keys;

  AccessControl(String authority, AccessKeys keys) {
    this.authority = authority;
    this.keys = keys;
  }

  void register(RoutesConfig routes) {
    routes.before(this::checkNames);
    routes.beforeMatched(this::checkAccess);
    routes.get("/launch", this::launch, Access.NONE);
  }

  static Access of(Context request) {
    Access access = request.attribute(ACCESS);
    return access == null ? Access.NONE : access;
  }

  /** Returns the commands that the sender of the request may give now. */
  static Set<Command.Kind> commands(Context request, WatchedLog log) {
    return of(request) == Access.CONTROL ? log.commands().accepted() : Set.of();
  }

  private void checkNames(Context request) {
    request.header("Content-Security-Policy", POLICY);
    request.header("X-Content-Type-Options", "nosniff");
    request.header("Referrer-Policy", "no-referrer");
    request.header("Cross-Origin-Resource-Policy", "same-origin");
    request.header("Cross-Origin-Opener-Policy", "same-origin");
    request.header("Cache-Control", "no-store");
    List<String> names = Collections.list(request.req().getHeaders("Host"));
    if (names.size() != 1 || !isOwn(names.getFirst())) {
      throw new ForbiddenResponse("Unknown host name. Use the address that the command printed.");
    }
    for (String origin : Collections.list(request.req().getHeaders("Origin"))) {
      if (!origin.equals("http://" + names.getFirst())) {
        throw new ForbiddenResponse("Requests from other web pages are refused.");
      }
    }
  }

  /** Browsers leave out port 80, because it is the default. */
  private boolean isOwn(String host) {
    return authority.equals(host)
        || authority.equals(host + ":80")
        || LOOPBACK.matcher(host).matches();
  }

  private void checkAccess(Context request) {
    Access access = access(request);
    request.attribute(ACCESS, access);
    if (access == Access.NONE && !request.routeRoles().contains(Access.NONE)) {
      throw new UnauthorizedResponse(
          "This request needs a key. To get a key, open the link that the command printed.");
    }
    if (access != Access.CONTROL && request.routeRoles().contains(Access.CONTROL)) {
      throw new ForbiddenResponse("This link is view-only. It does not allow commands.");
    }
  }

  private Access access(Context request) {
    String authorization = request.header("Authorization");
    String key =
        authorization == null ? request.queryParam("key") : authorization.replace("Bearer ", "");
    return key == null ? Access.NONE : keys.of(key);
  }

  private void launch(Context request) {
    String token = request.queryParam("token");
    String key = token == null ? null : keys.launch(token);
    String query = request.queryString();
    String rest =
        Arrays.stream((query == null ? "" : query).split("&"))
            .map(field -> !field.startsWith("token=") ? field : key == null ? "" : "key=" + key)
            .filter(field -> field.matches("[A-Za-z0-9=%._~+-]+"))
            .collect(joining("&"));
    request.redirect(rest.isEmpty() ? "/" : "/?" + rest, HttpStatus.SEE_OTHER);
  }
}
