package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs commands and separate workers in this process, for the Job "j" on one Redis. */
public record SharedJob(Map<String, String> env) {

  /** What a command has printed, and its exit code. */
  public record Outcome(int code, String out, String err) {}

  public static SharedJob on(InstalledRedis redis, Path state) {
    String uri = redis.uri().toString();
    return new SharedJob(
        Map.of(
            "PATH",
            System.getenv("PATH"),
            "XDG_STATE_HOME",
            state.toString(),
            "GLEANER_BROKER",
            uri,
            "GLEANER_LEDGER",
            uri));
  }

  static <T> CompletableFuture<T> inBackground(Supplier<T> command) {
    return CompletableFuture.supplyAsync(command, task -> DaemonThreads.start("command", task));
  }

  public SharedJob with(String variable, String value) {
    Map<String, String> all = new HashMap<>(env);
    all.put(variable, value);
    return new SharedJob(all);
  }

  /** Runs a command line whose words have no spaces. */
  public Outcome gleaner(String line) {
    return gleaner(line, InputStream.nullInputStream());
  }

  Outcome gleaner(String line, InputStream in) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CliContext context =
        new CliContext(env, in, out, new PrintStream(err, true, StandardCharsets.UTF_8));
    int code = GleanerMain.run(line.split(" ", -1), context);
    return new Outcome(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  public Outcome worker(String... words) {
    return worker(new StringWriter(), words);
  }

  Outcome worker(StringWriter err, String... words) {
    int code =
        WorkerMain.commandLine(env, new PrintWriter(err, true))
            .execute(
                Stream.concat(Stream.of("--job=j", "--await-servers=1m"), Stream.of(words))
                    .toArray(String[]::new));
    return new Outcome(code, "", err.toString());
  }
}
