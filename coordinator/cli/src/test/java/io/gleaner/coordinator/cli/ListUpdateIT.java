package io.gleaner.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ListUpdateIT {
  @TempDir private Path home;
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  @Test
  void aPipeThatBringsNothingIsNoListButAnEmptyFileIs() throws IOException {
    assertThat(update("-", "a\nb\n")).isZero();
    assertThat(update("-", "")).isEqualTo(2);
    assertThat(said.toString(UTF_8)).contains("The input is empty");
    assertThat(Files.readAllLines(home.resolve("out.csv"))).hasSize(3);

    assertThat(update(Files.createFile(home.resolve("none")).toString(), "")).isZero();
    assertThat(said.toString(UTF_8)).contains("2 are gone from the list");
    assertThat(Files.readAllLines(home.resolve("out.csv"))).hasSize(1);
  }

  private int update(String items, String piped) {
    String table = home.resolve("out.csv").toString();
    return GleanerMain.run(
        new String[] {"run", "--job=n", "--update", "-p1", "-a", items, "--results", table, "echo"},
        new CliContext(
            Map.of(
                "XDG_STATE_HOME", home.toString(), "PATH", String.valueOf(System.getenv("PATH"))),
            new ByteArrayInputStream(piped.getBytes(UTF_8)),
            said,
            new PrintStream(said, true, UTF_8)));
  }
}
