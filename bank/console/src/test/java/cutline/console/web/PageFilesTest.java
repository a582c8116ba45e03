package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PageFilesTest {

  @ParameterizedTest
  @CsvSource({
    "/, text/html",
    "/index.html, text/html",
    "/main.js, text/javascript",
    "/style.css, text/css",
    "/icon.svg, image/svg+xml"
  })
  void everyFileHasItsContentType(String path, String type) {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      HttpResponse<String> answer = console.get(path);
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.headers().firstValue("Content-Type").orElse("")).startsWith(type);
      assertThat(answer.body()).isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/Main.js", "/main.class", "/page", "/page/main.js", "/favicon.ico"})
  void otherFilesAreNotFound(String path) {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      assertThat(console.get(path).statusCode()).isEqualTo(404);
    }
  }

  @Test
  void filesAcceptNoPostRequests() {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      assertThat(console.post("/main.js", "{}").statusCode()).isEqualTo(405);
    }
  }
}
