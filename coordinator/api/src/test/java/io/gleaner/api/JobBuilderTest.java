package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What the builder refuses before it starts anything. */
class JobBuilderTest {
  @TempDir private Path home;

  static Stream<Arguments> mistakes() {
    return Stream.of(
        mistake("maxAttempts must be at least 1, not 0.", it -> it.maxAttempts(0)),
        mistake("parallelism must be between 1 and 10000, not 0.", it -> it.parallelism(0)),
        mistake("concurrency must be between 1 and 1000, not 0.", it -> it.concurrency(0)),
        mistake("lease must be at least 3s.", it -> it.lease(Duration.ofSeconds(1))),
        mistake("retryDelay must not be negative.", it -> it.retryDelay(Duration.ofSeconds(-1))),
        mistake("itemTimeout must be more than 0", it -> it.itemTimeout(Duration.ofSeconds(-1))),
        mistake("deadline must be more than 0.", it -> it.deadline(Duration.ZERO)),
        mistake("maxResultBytes must be at least 1 byte", it -> it.maxResultBytes(0)),
        mistake("itemCpus must be between 0.001 and 10000.", it -> it.itemCpus(Double.NaN)),
        mistake("itemMemory must be at least 1M", it -> it.itemMemory(100)),
        mistake("itemMemory needs a placeholder", it -> it.itemMemory("2G")),
        mistake(
            "itemDefault has a wrong value for cpus",
            it -> it.itemCpus("{}").itemDefault("cpus", "x")),
        mistake("itemGpus must be a whole number", it -> it.itemGpus(1.5)),
        mistake("gpuDevices needs the number of GPUs", it -> it.gpuDevices("0")),
        mistake("gpuDevices lists a device twice", it -> it.itemGpus(1).gpuDevices("0", "0")),
        mistake("gpuDevices must list indexes", it -> it.itemGpus(1).gpuDevices("0-3")),
        mistake("env has 'a b', which is not", it -> it.env("a b", "c")),
        mistake("env cannot set GLEANER_WORKER", it -> it.env("GLEANER_WORKER", "c")),
        mistake("grace must not be negative.", it -> it.grace(Duration.ofSeconds(-1))),
        mistake("drain must not be negative.", it -> it.drain(Duration.ofSeconds(-1))),
        mistake("linger must not be negative.", it -> it.linger(Duration.ofSeconds(-1))),
        mistake("'fast' is not a rate", it -> it.rate("fast")),
        mistake("not a valid failure rule", it -> it.onExit("1=Explode")),
        mistake("chunk must be a multiple of 8", it -> it.chunk(3)),
        mistake("maxRetryDelay must not be shorter", it -> it.maxRetryDelay(Duration.ZERO)),
        mistake("maxWaitingResultBytes must be at least", it -> it.maxWaitingResultBytes(0)),
        mistake("cannot be combined with speculate", it -> it.speculate().checkpoints()),
        mistake("whenNewer compares a file with what output", it -> it.whenNewer("{}")),
        mistake("workdir cannot be combined", it -> it.workdir("a").output("{}.out")),
        mistake("itemPlaceholder must not be empty", it -> it.itemPlaceholder("")),
        mistake("python needs MODULE:FUNCTION", it -> it.python("tasks")),
        mistake("must be at least 1.", it -> it.on(SlurmWorkers.of().maxPending(0))),
        mistake("nothing to run", it -> it.command()),
        mistake("not both", it -> it.handler(Hidden.class)),
        mistake("must be a public class", it -> it.command().handler(Hidden.class)),
        mistake("The item at index 1 is null.", it -> it.items(Arrays.asList("a", null))),
        mistake("wrong scheme", it -> it.servers(URI.create("http://h"), URI.create("redis://h"))));
  }

  private static Arguments mistake(String message, UnaryOperator<JobBuilder> change) {
    return Arguments.of(message, change);
  }

  @Test
  void aLibraryThatIsTooOldIsNamedWithItsMavenProperty() {
    Runnable start =
        () -> {
          throw new NoClassDefFoundError("io/lettuce/core/StaticCredentialsProvider");
        };

    assertThatThrownBy(() -> JobException.translating(start))
        .isInstanceOf(JobException.class)
        .hasMessageContainingAll("Lettuce", "lettuce.version");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void anInvalidSettingIsNamedByItsMethod(String message, UnaryOperator<JobBuilder> change) {
    JobBuilder builder = Gleaner.job("a").stateHome(home).items(List.of(1)).command("echo");

    assertThatThrownBy(() -> change.apply(builder).start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void everyMethodThatASettingNamesExists() {
    assertThat(Stream.of(JobBuilder.class.getMethods()).map(Method::getName))
        .containsAll(
            JobSettings.all().stream().map(Setting::method).filter(Objects::nonNull).toList());
  }

  @Test
  void aJobNeedsAValidNameAndItems() {
    assertThatThrownBy(() -> Gleaner.job("My Job"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("lower-case letters");
    assertThatThrownBy(() -> Gleaner.job().command("echo").start())
        .hasMessageContaining("has no items");
  }

  @Test
  void aMissingFileOrColumnIsRefusedAtOnce() throws IOException {
    JobBuilder builder = Gleaner.job().stateHome(home).command("echo", "{nme}");
    Path table = Files.writeString(home.resolve("table.csv"), "name\nx\n");

    assertThatThrownBy(() -> builder.itemsFromLines(home.resolve("absent")).start())
        .isInstanceOf(JobException.class)
        .hasMessageContaining("absent");
    assertThatThrownBy(() -> builder.itemsFromCsv(table).start())
        .isInstanceOf(JobException.class)
        .hasMessageContaining("{nme}");
    assertThatThrownBy(() -> builder.command("sh", "-c", "echo >{nme}").start())
        .isInstanceOf(JobException.class)
        .hasMessageContaining("Did you mean {name}?");
    assertThat(home.resolve("gleaner")).doesNotExist();
  }

  static Stream<Arguments> mistakesOfFill() {
    return Stream.of(
        mistake("cannot apply command()", it -> it.command("echo")),
        mistake("cannot apply handler()", it -> it.handler(Hidden.class)),
        mistake("cannot apply parallelism(), on()", it -> it.parallelism(2).on(SlurmWorkers.of())),
        mistake("cannot apply workerJavaOptions()", it -> it.workerJavaOptions("-Xmx1g")),
        mistake("itemTimeout() (--item-timeout)", it -> it.itemTimeout(Duration.ofSeconds(1))),
        mistake("itemMemory() (--item-memory)", it -> it.itemMemory("{memory}")),
        mistake("gleaner fill --update", JobBuilder::refresh),
        mistake("gleaner fill --update", it -> it.redo(0)),
        mistake("leave one out", it -> it.redoAll().newCommand()),
        mistake("call summary()", it -> it.onProgress(summary -> {})),
        mistake("maxAttempts must be at least 1, not 0.", it -> it.maxAttempts(0)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakesOfFill")
  void fillRefusesWhatItCannotApply(String message, UnaryOperator<JobBuilder> mistake) {
    JobBuilder builder = mistake.apply(Gleaner.job("orders").stateHome(home).items(List.of(1)));

    assertThatThrownBy(builder::fill)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void fillNeedsANameAndItems() {
    assertThatThrownBy(Gleaner.job().items(List.of(1))::fill)
        .hasMessageContaining("Gleaner.job(name)");
    assertThatThrownBy(Gleaner.job("orders")::fill).hasMessageContaining("has no items");
  }

  private static final class Hidden implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return item;
    }
  }
}
