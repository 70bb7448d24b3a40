package io.gleaner.faults.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs pytest in python/, with the interpreter in GLEANER_TEST_PYTHON or else python3. */
public final class Pytest {

  private static final String PYTHON =
      System.getenv().getOrDefault("GLEANER_TEST_PYTHON", "python3");
  private static final int TIMEOUT_MINUTES = 28;

  private Pytest() {}

  /** Asserts that the tests with these markers pass, or skips them if a tool is missing. */
  public static void assertPasses(String markers, Map<String, String> variables)
      throws IOException, InterruptedException {
    if (!hasTools()) {
      Promised.missing("python", PYTHON + " is not a Python 3.9+ with pytest and cloudpickle");
    }
    Path log = Files.createTempFile("pytest", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(PYTHON, "-m", "pytest", "-q", "-rs", "--tb=short", "-m", markers)
            .directory(new File("../../python"))
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> env = builder.environment();
    env.keySet().removeIf(name -> name.matches("GLEANER_(BROKER|LEDGER).*"));
    env.put(
        "GLEANER_PROGRAM", Path.of(System.getProperty("gleaner.program")).toRealPath().toString());
    env.putAll(variables);
    Process pytest = builder.start();
    try {
      boolean passed = pytest.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) && pytest.exitValue() == 0;
      String report = Files.readString(log);
      assertThat(passed).as(report).isTrue();
      System.out.print(report);
    } finally {
      pytest.descendants().forEach(ProcessHandle::destroy);
      pytest.destroy();
      Files.delete(log);
    }
  }

  private static boolean hasTools() throws InterruptedException {
    String check = "import sys, pytest, cloudpickle; sys.exit(sys.version_info < (3, 9))";
    try {
      return new ProcessBuilder(PYTHON, "-c", check)
              .redirectError(Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException noPython) {
      return false;
    }
  }
}
