package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A folder with the code of testing/backfill, in which the commands of its README run. */
final class BackfillProject implements AutoCloseable {
  private static final Path PAGE = ExampleFolder.ROOT.resolve("testing/backfill/README.md");
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();

  private final Path folder;
  private final Map<String, String> env = new HashMap<>();
  private final List<Process> started = new ArrayList<>();

  /**
   * Writes the sources and the libraries.
   *
   * @param driver a class of the JDBC driver
   * @param servers the variables that name the broker, the ledger and the database
   */
  BackfillProject(Path folder, Class<?> driver, Map<String, String> servers)
      throws IOException, URISyntaxException {
    this.folder = folder;
    for (String name : List.of("Backfill.java", "BackfillIds.java")) {
      Files.copy(PAGE.resolveSibling(name), folder.resolve(name));
    }
    Path lib = Files.createDirectory(folder.resolve("lib"));
    for (Class<?> type : List.of(driver, HikariDataSource.class)) {
      Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
      Files.copy(jar, lib.resolve(jar.getFileName()));
    }
    Path bin = PROGRAM.resolve("..").normalize();
    env.putAll(servers);
    env.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
    env.put("DIST", bin.resolve("..").toString());
    env.put("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  /** Returns the README's first command line that contains a text. */
  static String line(String part) throws IOException {
    return Example.ofPage(PAGE).stream()
        .flatMap(List::stream)
        .map(Example::line)
        .filter(line -> line.contains(part))
        .findFirst()
        .orElseThrow();
  }

  /** Starts a command line, whose output is appended to a file. */
  Process start(String line, String log) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", line)
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(log).toFile()));
    builder.environment().putAll(env);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  void succeed(String line) throws IOException, InterruptedException {
    int code = start(line, "said").waitFor();
    assertThat(code).as(text("said")).isZero();
  }

  /** Waits for the Job's end, and checks that it is complete and has no dead letter. */
  void assertComplete() throws IOException, InterruptedException {
    int code = start(line("gleaner wait"), "said").waitFor();
    succeed("gleaner dead-letters backfill -o json >dead");
    assertThat(text("dead")).doesNotContain("index");
    assertThat(code).as(text("said")).isZero();
  }

  String text(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  @Override
  public void close() {
    started.forEach(Process::destroyForcibly);
  }
}
