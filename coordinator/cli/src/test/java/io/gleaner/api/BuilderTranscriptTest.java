package io.gleaner.api;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;

import io.gleaner.coordinator.compatibility.Transcript;
import io.gleaner.coordinator.runner.RequestedJob;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the effect of the builder's methods with their {@link Transcript}s. The test is in this
 * module so that one run records the transcripts of flags, manifests and the builder.
 */
@NullMarked
class BuilderTranscriptTest {
  @TempDir private Path home;

  @Test
  void methodsReachTheWorkersAndTheLedger() throws IOException {
    Path table = Files.writeString(home.resolve("table.csv"), "name\nx\n");
    Map<String, UnaryOperator<JobBuilder>> cases = new LinkedHashMap<>();
    cases.put("defaults", it -> it);
    cases.put("standard input", it -> it.itemsOnStandardInput().concurrency(3));
    cases.put("limits of an item", it -> it.itemTimeout(ofSeconds(90)).maxResultBytes(1000));
    cases.put("files", it -> it.send(Path.of("b")).send(Path.of("a")).sendInput("{}.in"));
    cases.put("a table", it -> it.itemsFromCsv(table).output("{name}.out"));
    cases.put("CPUs and memory", it -> it.itemCpus(0.5).itemMemory(1 << 30));
    cases.put("GPUs", it -> it.itemGpus(2).gpuDevices("3", "1"));
    cases.put("variables", it -> it.env("B", "{}").env("A", "x=y"));
    cases.put("retries", it -> it.maxAttempts(5).retryDelay(ofSeconds(100)));
    cases.put("failures", it -> it.maxFailedItems(7).tolerateFailedItems(2));
    cases.put("times", it -> it.lease(ofSeconds(30)).deadline(ofSeconds(500)));
    cases.put("a handler", it -> it.command().handler(Echo.class));
    cases.put("a shell", it -> it.shell().itemPlaceholder("@").workdir("work/{#}"));
    cases.put("columns", it -> it.columns().output("{1}.out").whenNewer("{1}"));
    cases.put("Python", it -> it.command().python("tasks:resize"));
    cases.put("stopping", it -> it.drain(ofSeconds(20)).grace(ofSeconds(3)).linger(ZERO));
    cases.put("a warning", it -> it.warnSignal("USR1", ofSeconds(60)));
    cases.put("a warning and a drain", it -> it.drain(ZERO).warnSignal("USR1", ofSeconds(60)));
    cases.put("exit codes", it -> it.onExit("75=Wait:30s").onExit("!1=FailJob"));
    cases.put("pace", it -> it.rate("5/s").maxRetryDelay(ofSeconds(9)));
    cases.put("messages", it -> it.chunk(8).maxWaitingResultBytes(1000));
    cases.put("speculation", it -> it.speculate());
    verify("methods", cases);
  }

  @Test
  void invalidArgumentsAreRefused() throws IOException {
    Map<String, UnaryOperator<JobBuilder>> cases = new LinkedHashMap<>();
    cases.put("concurrency", it -> it.concurrency(1001));
    cases.put("parallelism", it -> it.parallelism(0));
    cases.put("itemTimeout", it -> it.itemTimeout(ZERO));
    cases.put("maxResultBytes", it -> it.maxResultBytes(0));
    cases.put("output without a placeholder", it -> it.output("out"));
    cases.put("no output", it -> it.command("cp", "{}", "{output}"));
    cases.put("itemCpus", it -> it.itemCpus(-1));
    cases.put("itemMemory", it -> it.itemMemory(5));
    cases.put("itemGpus", it -> it.itemGpus(1.5));
    cases.put("gpuDevices alone", it -> it.gpuDevices("0"));
    cases.put("gpuDevices in one string", it -> it.itemGpus(1).gpuDevices("0,1"));
    cases.put("env with = in its name", it -> it.env("A=B", "c"));
    cases.put("env with NUL", it -> it.env("A", "\0"));
    cases.put("env of the GPUs", it -> it.itemGpus(1).env("CUDA_VISIBLE_DEVICES", "0"));
    cases.put("send", it -> it.send(Path.of("")));
    cases.put("sendInput", it -> it.sendInput("data"));
    cases.put("lease", it -> it.lease(ofSeconds(2)));
    cases.put("maxAttempts", it -> it.maxAttempts(0));
    cases.put("retryDelay", it -> it.retryDelay(ofSeconds(-1)));
    cases.put("maxFailedItems", it -> it.maxFailedItems(-1));
    cases.put("tolerateFailedItems", it -> it.tolerateFailedItems(-1));
    cases.put("deadline", it -> it.deadline(ZERO));
    cases.put("nothing to run", it -> it.command());
    cases.put("a handler and a command", it -> it.handler(Echo.class));
    cases.put("a handler and stdin", it -> it.command().handler(Echo.class).itemsOnStandardInput());
    cases.put("a handler and output", it -> it.command().handler(Echo.class).output("{}.out"));
    cases.put("a handler and GPUs", it -> it.command().handler(Echo.class).itemGpus(1));
    cases.put("a handler and env", it -> it.command().handler(Echo.class).env("A", "b"));
    verify("invalid-methods", cases);
  }

  private void verify(String transcript, Map<String, UnaryOperator<JobBuilder>> cases)
      throws IOException {
    new Transcript(transcript)
        .verify(cases.keySet(), name -> describe(Objects.requireNonNull(cases.get(name))));
  }

  private String describe(UnaryOperator<JobBuilder> change) {
    JobBuilder builder =
        Gleaner.job("a")
            .stateHome(home)
            .items(List.of(1))
            .command("echo")
            .on(SshWorkers.hosts("h"));
    try {
      JobBuilder changed = change.apply(builder);
      return Transcript.of(RequestedJob.describe(changed.request(), changed.requireItems()))
          .replace(RequestedJob.locationOf(Echo.class).toString(), "CLASSES");
    } catch (IllegalArgumentException e) {
      return "refused: " + e.getMessage();
    }
  }

  public static final class Echo implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return item;
    }
  }
}
