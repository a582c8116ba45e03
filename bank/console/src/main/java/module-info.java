module cutline.console {
  requires transitive cutline.bank;
  requires transitive cutline.simulation;
  requires transitive cutline.trace;
  requires transitive io.javalin;
  requires jakarta.servlet;
  requires org.eclipse.jetty.server;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.console;
  exports cutline.console.lesson;
  exports cutline.console.log;
  exports cutline.console.web;

  opens cutline.console.log to
      tools.jackson.databind;
  opens cutline.console.web to
      tools.jackson.databind;
}
