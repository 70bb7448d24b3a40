package io.gleaner.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole runs whose items need GPUs or memory. */
@Timeout(180)
class ResourcesIT {
  /** Holds the item's number of mebibytes for a second. */
  private static final String HOLD =
      "dd if=/dev/zero bs={}M count=1 2>/dev/null | { head -c 1 >/dev/null; sleep 1; }; echo {}";

  @TempDir private Path home;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void fortyItemsOnFourGpusNeverShareADevice() throws IOException {
    assertThat(mostItemsOnEachDevice("1", 4)).isEqualTo(Map.of("0", 1, "1", 1, "2", 1, "3", 1));
  }

  @Test
  @Tag("queue-independent")
  void withHalfAGpuEachNeverMoreThanTwoItemsShareADevice() throws IOException {
    assertThat(mostItemsOnEachDevice("0.5", 8)).isEqualTo(Map.of("0", 2, "1", 2, "2", 2, "3", 2));
  }

  @Test
  void aListWithOneItemThatNeedsThreeTimesItsMemoryCompletesAndSaysSo() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/status")), "memory is measured through /proc");
    Path results = home.resolve("results.jsonl");

    int code =
        run(
            "--item-memory 100M --retry-delay 0 --results " + results,
            HOLD,
            List.of("10", "300", "20"));

    assertThat(code).as("%s", err).isZero();
    assertThat(err.toString(UTF_8))
        .contains("out of memory: it used more than 100M", "out of memory: it used more than 200M")
        .containsPattern(
            "1 item ran out of memory and succeeded with more; item 2 \"300\" used the most memory, 30.M, so --item-memory 33.M would have been enough");
    Map<String, JsonNode> byItem = new HashMap<>();
    for (String line : Files.readAllLines(results)) {
      JsonNode result = new JsonMapper().readTree(line);
      byItem.put(result.path("item").asText(), result);
    }
    assertThat(byItem)
        .extractingByKeys("10", "300", "20")
        .extracting(it -> it.path("attempt").asInt())
        .containsExactly(1, 3, 1);
    assertThat(byItem)
        .extractingByKey("300")
        .satisfies(result -> {
          assertThat(result.path("peakMemoryBytes").asLong() >> 20).isBetween(300L, 310L);
          assertThat(result.path("cpuMillis").asLong()).isPositive();
        });
  }

  @Test
  @Tag("queue-independent")
  void anItemThatNeverGetsEnoughFailsAsOutOfMemory() {
    assumeTrue(Files.exists(Path.of("/proc/self/status")), "memory is measured through /proc");

    int code =
        run(
            "--item-memory 20M --max-attempts 1",
            HOLD.replace("sleep 1", "sleep 100"),
            List.of("50"));

    assertThat(code).isEqualTo(3);
    assertThat(err.toString(UTF_8))
        .contains("1 × out of memory: it used more than 20M", "Raise --item-memory");
  }

  @Test
  @Tag("queue-independent")
  void variablesUseColumnsLikeTheCommand() throws IOException {
    String rows =
        "--jsonl --columns -a "
            + Files.writeString(home.resolve("rows"), "{\"n\":1,\"seed\":5}\n{\"n\":2}\n");

    assertThat(run(rows + " --env SEED={sed}", "echo {n}", List.of())).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("There is no column {sed}");

    assertThat(run(rows + " --env SEED={seed}", "echo {n} $SEED", List.of())).isEqualTo(3);
    assertThat(out.toString(UTF_8)).isEqualTo("1 5\n");
    assertThat(err.toString(UTF_8)).contains("the item has no key for {seed}");
  }

  @Test
  @Tag("queue-independent")
  void envBringsBackAVariableOfAmdThatNvidiasDevicesDoNotGet() {
    String options = "--item-gpus 1 --gpu-devices MIG-a --env ROCR_VISIBLE_DEVICES";
    String command =
        "echo {} $CUDA_VISIBLE_DEVICES $ROCR_VISIBLE_DEVICES ${HIP_VISIBLE_DEVICES-no}";

    assertThat(run(options, command, List.of("1"))).as("%s", err).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("1 MIG-a MIG-a no\n");
  }

  @Test
  void eachRowGetsItsOwnThreadsAndDevices() throws IOException {
    Path table = Files.writeString(home.resolve("rows.csv"), "threads,gpus\n4,1\n1,0\n2,\n");
    String options =
        "-k --item-cpus {threads} --item-gpus {gpus} --gpu-devices 7 --worker-cpus 4 --csv "
            + table;
    String command = "echo $OMP_NUM_THREADS/${CUDA_VISIBLE_DEVICES-all}";

    assertThat(run(options, command, List.of())).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("{gpus} in row 3", "the cell is empty");

    assertThat(run(options + " --item-default gpus=0", command, List.of())).as("%s", err).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("4/7 4 1\n1/ 1 0\n2/ 2 \n");
  }

  /**
   * Runs 40 items without -p, and returns the most that were on each device at once. No item ends
   * before {@code expectedAtOnce} have started.
   */
  private Map<String, Integer> mostItemsOnEachDevice(String gpus, int expectedAtOnce)
      throws IOException {
    Path journal = home.resolve("journal");
    String command =
        """
        echo "1 $CUDA_VISIBLE_DEVICES" {} >>'%1$s'
        until test "$(wc -l <'%1$s')" -ge %2$s; do sleep 0.05; done
        echo "-1 $CUDA_VISIBLE_DEVICES" >>'%1$s'
        """
            .formatted(journal, expectedAtOnce);
    List<String> items = IntStream.range(0, 40).mapToObj(Integer::toString).toList();

    assertThat(run("--gpu-devices 0,1,2,3 --item-gpus " + gpus, command, items))
        .as("%s", err)
        .isZero();

    Map<String, Integer> now = new HashMap<>();
    Map<String, Integer> most = new HashMap<>();
    List<String> lines = Files.readAllLines(journal);
    assertThat(lines).hasSize(80);
    for (String line : lines) {
      String[] fields = line.split(" ", -1);
      most.merge(
          fields[1], now.merge(fields[1], Integer.valueOf(fields[0]), Integer::sum), Math::max);
    }
    return most;
  }

  /** Returns the variables that name the servers; none for the embedded ones. */
  Map<String, String> servers() {
    return Map.of();
  }

  private int run(String options, String command, List<String> items) {
    List<String> words = new ArrayList<>(List.of(("run --shell " + options).split(" ", -1)));
    words.add(command);
    if (!items.isEmpty()) {
      words.add(":::");
      words.addAll(items);
    }
    Map<String, String> env = new HashMap<>(servers());
    env.put("XDG_STATE_HOME", home.toString());
    env.put("PATH", String.valueOf(System.getenv("PATH")));
    return GleanerMain.run(
        words.toArray(String[]::new),
        new CliContext(env, InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8)));
  }
}
