package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Tmux;
import cutline.testing.Prerequisite;
import java.awt.image.BufferedImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries the page and its exports with programs other than Chromium. */
@Tag("endurance")
class FirefoxPageIT {

  /** Chooses the SVG export in the menu, and returns the file that it would save. */
  private static final String SAVE_PICTURE =
      """
      new Promise(resolve => {
        URL.createObjectURL = file => resolve(file.text());
        document.addEventListener("click", event => event.target.download && event.preventDefault());
        document.querySelector("button.menu").click();
        [...document.querySelectorAll("[role=menuitem]")].find(one => one.textContent.includes("SVG")).click();
      })
      """;

  /** Returns the texts of a picture that reach past its right edge. */
  private static final String CLIPPED_TEXTS =
      SAVE_PICTURE
          + """
          .then(text => {
            const picture = document.body.appendChild(new DOMParser().parseFromString(text, "image/svg+xml").documentElement);
            const edge = picture.getBoundingClientRect().right + 1;
            const clipped = [...picture.querySelectorAll(":scope > text")].filter(one => one.getBoundingClientRect().right > edge);
            picture.remove();
            return clipped.map(one => one.textContent).join();
          })
          """;

  /**
   * ShiViz parses a log with the JavaScript pattern in its first line, and needs each host's count
   * to rise by one.
   */
  private static final String PARSE_FOR_SHIVIZ =
      """
      fetch("/api/export?format=shiviz&key=" + localStorage.getItem("cutline.key")).then(async answer => {
        const [pattern, , ...lines] = (await answer.text()).trimEnd().split("\\n");
        const counts = {};
        const events = [...lines.join("\\n").matchAll(new RegExp(pattern, "gm"))].filter(({ groups: { host, clock } }) =>
          JSON.parse(clock)[host] === (counts[host] = (counts[host] ?? 0) + 1));
        return `${lines.length / 2 - events.length} of ${events.length} are wrong`;
      })
      """;

  @TempDir private Path directory;

  @Test
  void theKeysOfTheReadmeAndTheExportsWork() throws Exception {
    try (Firefox firefox = new Firefox(directory.resolve("profile"));
        Tmux demo = Consoles.demo(directory)) {
      firefox.open(Consoles.link(demo));
      firefox.awaitText("#in-flight", "\\$[1-9].*");
      firefox.type("n");
      firefox.awaitText("#naive", "\\$[\\d,]+");
      firefox.type("s");
      firefox.awaitText(".last", "Snapshot A.*= \\$4,000 ✓ exact.*");
      firefox.type("---s");
      firefox.awaitText(".why", ".*marker.*");
      firefox.awaitText(".last", "Snapshot B.*= \\$4,000 ✓ exact.*");
      firefox.type("+++");
      render(firefox);
      firefox.type("4");
      firefox.awaitText("run-strip .state", "\\$.*");
      render(firefox);
      assertThat(firefox.evaluate(CLIPPED_TEXTS)).isEmpty();
      firefox.type("3");
      firefox.awaitText("snapshot-gantt .part", ".* recorded .*");
      render(firefox);
      firefox.type("1k" + Firefox.ENTER);
      firefox.awaitText("[data-phase=down] .name", "A");
      firefox.type("r");
      firefox.awaitText("#notices", ".*A recovered.*");
      firefox.awaitText("#total", "\\$4,000");
      firefox.type("2");
      firefox.awaitText("p.verdict", "✓ .*");
      firefox.type("x");
      firefox.awaitText("p.verdict", "✓ Every arrow .*");
      render(firefox);
      firefox.type("5");
      firefox.awaitText(".card .number", "1");
      assertThat(firefox.evaluate(PARSE_FOR_SHIVIZ)).matches("0 of [1-9]\\d+ are wrong");
    }
  }

  private void render(Firefox firefox) throws Exception {
    Path svg = Files.writeString(directory.resolve("picture.svg"), firefox.evaluate(SAVE_PICTURE));
    String program = Prerequisite.program("rsvg-convert", "librsvg2-bin").toString();
    Process renderer = new ProcessBuilder(program, svg.toString()).start();
    BufferedImage image = ImageIO.read(renderer.getInputStream());
    assertThat(renderer.errorReader().lines()).isEmpty();
    int width = image.getWidth();
    int[] pixels = image.getRGB(0, 0, width, image.getHeight(), null, 0, width);
    assertThat(Arrays.stream(pixels).distinct().count()).as("colors").isGreaterThan(100);
    // An element that has lost its style is black, which the page itself never uses.
    assertThat(Arrays.stream(pixels).filter(pixel -> pixel == 0xff000000).count())
        .as("black")
        .isZero();
  }
}
