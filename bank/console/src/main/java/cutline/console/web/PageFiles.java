package cutline.console.web;

import cutline.console.web.AccessKeys.Access;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import java.io.InputStream;

/** Serves the page's HTML, CSS, JavaScript and images from the program's resources. */
final class PageFiles {

  private PageFiles() {}

  /**
   * Call this after adding all other routes, because the route for files would also match some of
   * their paths.
   */
  static void register(RoutesConfig routes) {
    routes.get("/", request -> answer(request, "index.html"), Access.NONE);
    routes.get("/{file}", request -> answer(request, request.pathParam("file")), Access.NONE);
  }

  private static void answer(Context request, String file) {
    InputStream content =
        file.matches("[a-z0-9-]+\\.(html|css|js|svg)")
            ? PageFiles.class.getResourceAsStream("/cutline/console/page/" + file)
            : null;
    if (content == null) {
      throw new NotFoundResponse("There is no page at this address.");
    }
    String type =
        switch (file.substring(file.indexOf('.'))) {
          case ".js" -> "text/javascript; charset=utf-8";
          case ".svg" -> "image/svg+xml";
          case ".css" -> "text/css; charset=utf-8";
          default -> "text/html; charset=utf-8";
        };
    request.contentType(type).result(content);
  }
}
