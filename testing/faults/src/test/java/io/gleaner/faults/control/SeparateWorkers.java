package io.gleaner.faults.control;

import static io.gleaner.faults.control.RunControlIT.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.redis.InstalledRedis;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;

/** A base class for tests that start a Job's parts as processes, on a Redis of their own. */
abstract class SeparateWorkers extends ShellLines {
  static final Path LIB =
      Path.of(System.getProperty("gleaner.program", "gleaner"))
          .toAbsolutePath()
          .resolve("../../lib")
          .normalize();

  final InstalledRedis redis = InstalledRedis.start();
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    started.forEach(Process::destroyForcibly);
    redis.close();
  }

  /** Starts a program, and appends all that it prints to a file. */
  Process start(String line, String log) {
    Process process =
        shell(
            "export GLEANER_BROKER=%s GLEANER_LEDGER=%1$s; exec %s >>%s 2>&1"
                .formatted(redis.uri(), line, log));
    started.add(process);
    return process;
  }

  void succeed(String line) {
    assertThat(exit(start(line, "said"))).as(() -> text("said")).isZero();
  }

  String text(String file) {
    return String.join("\n", lines(file));
  }

  void awaitLines(String file, String part, int count) {
    eventually(() -> lines(file).stream().filter(line -> line.contains(part)).count() >= count);
  }

  /** Compiles the handler {@code Task}, with these members, into the folder {@code classes}. */
  void compile(String members) {
    write(
        "Task.java",
        """
        import io.gleaner.item.Bytes;
        import io.gleaner.worker.handler.*;
        public class Task implements WorkHandler, AutoCloseable { %s }
        """
            .formatted(members));
    String[] jars = LIB.toFile().list((parent, name) -> name.startsWith("gleaner-worker-"));
    assertThat(jars).hasSize(1);
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-cp",
                LIB.resolve(jars[0]).toString(),
                "-d",
                folder.resolve("classes").toString(),
                folder.resolve("Task.java").toString());
    assertThat(code).isZero();
  }
}
