package io.gleaner.coordinator.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.TestJvm;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterruptionTest {
  /**
   * A supervisor that asks a coordinator to leave must not count it as failed. The command timeout
   * asks twice, and items need their time to end nevertheless.
   */
  @ParameterizedTest
  @CsvSource({"TERM, 75", "INT, 130"})
  void theExitCodeSaysWhoHasStoppedIt(String signal, int code) throws Exception {
    List<String> command = TestJvm.command(Program.class.getName(), signal);
    command.addAll(0, List.of("env", "--default-signal=INT"));
    Process program =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (BufferedReader said =
        new BufferedReader(
            new InputStreamReader(program.getInputStream(), StandardCharsets.UTF_8))) {
      assertThat(said.readLine()).isEqualTo("listening");
      new ProcessBuilder("kill", "-" + signal, String.valueOf(program.pid())).start().waitFor();
      if (signal.equals("TERM")) {
        assertThat(said.readLine()).isEqualTo("stopped by itself");
      }
      assertThat(program.waitFor()).isEqualTo(code);
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void whatGoesWrongWhileItStopsIsTold() {
    GleanerException unwritten = GleanerException.permanent("Cannot write out.csv.");
    assertThat(saidAfterAStop(unwritten)).isEqualTo("gleaner: Cannot write out.csv.\n");

    StoppedException stopped = new StoppedException();
    assertThat(saidAfterAStop(stopped)).isEmpty();
    stopped.addSuppressed(unwritten);
    assertThat(saidAfterAStop(stopped)).isEqualTo("gleaner: Cannot write out.csv.\n");
  }

  @Test
  void whatTheSameCtrlCHasEndedIsNotTold() {
    assertThat(saidAfterAStop(GleanerException.unreachable("It did not start.", null))).isEmpty();
  }

  private static String saidAfterAStop(GleanerException error) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    CliContext context =
        new CliContext(
            Map.of(),
            InputStream.nullInputStream(),
            said,
            new PrintStream(said, true, StandardCharsets.UTF_8));
    Interruption interruption = new Interruption(context, Duration.ofMinutes(1), () -> "");
    interruption.stop.request();
    Supplier<ExitCode> work =
        () -> {
          throw error;
        };
    assertThat(interruption.over(work)).isEqualTo(ExitCode.INTERRUPTED);
    return said.toString(StandardCharsets.UTF_8);
  }

  /** Stops when it is asked to, after another signal of that kind. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) throws Exception {
      Interruption interruption =
          Interruption.listen(CliContext.ofProcess(), Duration.ofMinutes(1), () -> "");
      System.out.println("listening");
      interruption.stop.pause(Duration.ofMinutes(1));
      String self = String.valueOf(ProcessHandle.current().pid());
      new ProcessBuilder("kill", "-" + args[0], self).start().waitFor();
      Interruption.settle();
      System.out.println("stopped by itself");
      System.exit(interruption.code.code());
    }
  }
}
