package io.gleaner.coordinator.backend.slurm.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.item.Size;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllocationSizeTest {
  private static final List<Resources> NODES =
      List.of(
          new Resources(2, 4_096, 0),
          new Resources(64, 65_536, 0),
          new Resources(64, 65_536, 0),
          new Resources(32, 65_536, 0),
          new Resources(32, 65_536, 2));

  private static final Partitions SHARED = new Partitions(NODES, false);
  private static final Resources ONE_CPU = Resources.of(ItemResources.NONE);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          derived amounts       | ''                      | 1 | 1024 | --cpus-per-task=2 --mem=1280M --gres=gpu:1
          given amounts         | -c 6 --mem=4G           | 0 | 3840 | -c 6 --mem=4G
          CPUs to get memory    | --mem-per-cpu=300       | 0 | 1024 | --mem-per-cpu=300 --cpus-per-task=5
          GPUs for GPU rows     | --gres=gpu:a100:2       | 1 | 1024 | --gres=gpu:a100:2 --cpus-per-task=2 --mem=1280M
          no GPUs for the rest  | --gres gpu:a100:2,ssd:1 | 0 | 1024 | --gres=ssd:1 --cpus-per-task=2 --mem=1280M
          nor amounts per GPU   | -G 1 --mem-per-gpu=8G   | 0 | 1024 | --cpus-per-task=2 --mem=1280M
          """)
  void twoItemsWithTheirOwnSizesGetWhatTheyNeedTogether(
      String rule, String options, long gpus, long mebibytes, String words) {
    AllocationSize sizes = perItem(options);

    Size capacity = sizes.capacityFor(new Size(0, 1024 * MemorySize.MIB, gpus * 1000), 2);

    AllocationSize worker = sizes.forItem(capacity);
    assertThat(capacity.memoryBytes()).isEqualTo(mebibytes * MemorySize.MIB);
    assertThat(Stream.concat(worker.options().words().stream(), worker.request(1).stream()))
        .containsExactlyElementsOf(SbatchOptions.split(words));
  }

  @Test
  void theNodesAndTheUsersOptionsBoundTheLargestItem() {
    long memory = 768 * MemorySize.MIB;
    assertThat(perItem("-c 8 --mem=1G --gres=gpu:1").largestCapacities())
        .containsExactly(
            new Size(2000, memory, 0), new Size(8000, memory, 0), new Size(8000, memory, 1000));
  }

  @ParameterizedTest
  @CsvSource({
    "--worker-cpus, 2000, 0, ''",
    "--worker-memory, 0, 1048576, ''",
    "--cpus-per-gpu, 0, 0, --cpus-per-gpu=2",
    "--mem-per-gpu, 0, 0, --mem-per-gpu=8G"
  })
  void optionsThatContradictTheSizesOfItemsAreRefused(
      String flag, long milliCpus, long bytes, String words) {
    SbatchOptions options = SbatchOptionsTest.options(words);
    Size worker = new Size(milliCpus, bytes, 0);
    ItemResources uneven =
        new ItemResources(1, 0, 1, List.of(), Set.of(ItemResources.Resource.MEMORY), worker);

    Shape.requireCompatible(new ItemResources(1, 1, 1, List.of(), Set.of(), worker), options);
    assertThatThrownBy(() -> Shape.requireCompatible(uneven, options))
        .hasMessageStartingWith(flag + " cannot be used");
  }

  private static AllocationSize perItem(String options) {
    return new AllocationSize(
        ONE_CPU, SbatchOptions.of(SbatchOptions.split(options)), SHARED, /* gpusPerItem= */ true);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          eight items by default          | 200  | 0   | 0     | 0   | ''                 | 8  | --cpus-per-task=8
          more in a large run             | 640  | 0   | 0     | 0   | ''                 | 20 | --cpus-per-task=20
          at most a typical node          | 9000 | 0   | 0     | 0   | ''                 | 32 | --cpus-per-task=32
          limited by CPUs                 | 200  | 10  | 0     | 0   | ''                 | 3  | --cpus-per-task=30
          fractions of a CPU              | 320  | 0.1 | 0     | 0   | ''                 | 10 | --cpus-per-task=1
          limited by memory               | 200  | 0   | 16384 | 0   | ''                 | 3  | --cpus-per-task=3 --mem=49408M
          limited by GPUs                 | 200  | 0   | 0     | 1   | ''                 | 2  | --cpus-per-task=2 --gres=gpu:2
          no item spans two GPUs          | 200  | 0   | 0     | 0.4 | ''                 | 4  | --cpus-per-task=4 --gres=gpu:2
          the CPUs that the user asks for | 200  | 2   | 0     | 0   | -c 24              | 12 | ''
          the memory of the user          | 200  | 0   | 1024  | 0   | --mem=3G           | 2  | --cpus-per-task=2
          the type of GPU of the user     | 200  | 0   | 0     | 1   | --gres=gpu:a100:1  | 1  | --cpus-per-task=1
          other generic resources stay    | 200  | 0   | 0     | 1   | --gres=scratch:10  | 2  | --cpus-per-task=2 --gres=gpu:2,scratch:10
          whole nodes                     | 200  | 0   | 0     | 0   | --exclusive        | 32 | --cpus-per-task=32
          """)
  void sizes(
      String rule,
      int parallelism,
      double cpus,
      long mebibytes,
      double gpus,
      String options,
      int slots,
      String request) {
    AllocationSize size =
        new AllocationSize(
            Resources.of(new ItemResources(cpus, mebibytes << 20, gpus, List.of())),
            SbatchOptionsTest.options(options),
            SHARED);

    assertThat(size.maxSlots(parallelism)).isEqualTo(slots);
    assertThat(String.join(" ", size.request(slots))).isEqualTo(request);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "shared nodes, NO, cons_tres, SBATCH_ACCOUNT, 8",
    "an exclusive partition, EXCLUSIVE, cons_tres, SBATCH_ACCOUNT, 32",
    "a cluster that allocates only nodes, NO, linear, SBATCH_ACCOUNT, 32",
    "the user's default, NO, cons_tres, SBATCH_EXCLUSIVE, 32"
  })
  void wholeNodesAreFilled(String rule, String sharing, String plugin, String variable, int slots) {
    Partitions partitions =
        Partitions.parse(
            "main*|32|65536|%s|(null)\nother|4|2048|EXCLUSIVE|gpu:2\n".formatted(sharing),
            "SelectType              = select/" + plugin,
            /* onlyDefault= */ true);
    SbatchOptions options = SbatchOptionsTest.options("").withDefaultsFrom(Map.of(variable, ""));
    AllocationSize size = new AllocationSize(ONE_CPU, options, partitions);

    assertThat(size.maxSlots(24)).isEqualTo(slots);
    assertThat(size.takesWholeNodes()).isEqualTo(slots == 32);
  }

  @ParameterizedTest(name = "{0} with {1} CPUs, {2} GPUs and ''{3}''")
  @CsvSource({
    "QOSMaxCpuPerUserLimit, 1, 0, '', true",
    "AssocGrpCPURunMinutesLimit, 1, 0, '', true",
    "QOSMaxCpuPerUserLimit, 0.1, 0, '', false",
    "QOSMaxCpuPerUserLimit, 1, 1, -c 8, false",
    "QOSMaxCpuPerUserLimit, 1, 1, --cpus-per-gpu=2, true",
    "QOSMaxCpuPerUserLimit, 1, 0, --exclusive, false",
    "QOSMaxCpuPerUserLimit, 1, 0, --exclusive=user, true",
    "QOSMaxGRESPerJob, 1, 1, -c 8, true",
    "QOSMaxGRESPerJob, 1, 1, --gres=gpu:8, false",
    "QOSMaxMemoryPerJob, 1, 0, '', true",
    "MaxMemPerLimit, 1, 0, --mem=1T, false",
    "AssocGrpBilling, 1, 0, '', true",
    "sbatch: error: Memory specification can not be satisfied, 1, 0, --exclusive, true"
  })
  void halvingHelpsOnlyIfGleanerChoseTheLimitedResource(
      String reason, double cpus, double gpus, String options, boolean helps) {
    AllocationSize size =
        new AllocationSize(
            new Resources(cpus, 0, gpus), SbatchOptionsTest.options(options), SHARED);

    assertThat(size.halvingEases(SizeLimit.namedIn(reason).orElseThrow(), 8)).isEqualTo(helps);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "(null)|0",
        "gpu|1",
        "gpu:2|2",
        "gpu:a100|1",
        "gpu:2(IDX:0-1)|2",
        "gpu:a100:4(S:0-1),gpu:1g.5gb:7(S:0),mps:400|11",
        "gpumem:40|0"
      })
  void gpusAreCountedInSlurmsNotation(String resources, int gpus) {
    assertThat(Resources.gpusIn(resources)).isEqualTo(gpus);
  }

  @Test
  void whereMemoryComesWithCpusEnoughOfThemAreRequested() {
    AllocationSize size =
        new AllocationSize(
            new Resources(1, 900, 0),
            SbatchOptions.of(List.of()).withCpuMemory(512 * MemorySize.MIB),
            new Partitions(List.of(new Resources(8, 64_000, 0)), false));
    assertThat(size.maxSlots(100)).isEqualTo(4);
    assertThat(size.request(2)).containsExactly("--cpus-per-task=5");
    assertThat(size.options().words()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "900, 2048, memory cannot be requested here, true",
    "0, 2048, memory must be requested here, false",
    "900, 2048, invalid partition specified: bigmem, false",
    "900, 2048, Memory specification can not be satisfied, false",
    "900, 1, Memory specification can not be satisfied, true"
  })
  void aRejectionOfTheDerivedMemorySaysHowToGoOn(
      int itemMemory, int nodeMemory, String rejection, boolean advised) {
    AllocationSize size =
        new AllocationSize(
            new Resources(1, itemMemory, 0),
            SbatchOptions.of(List.of()),
            Partitions.parse("main*|4|%s|NO|".formatted(nodeMemory), "", true));
    assertThat(size.withAdvice(rejection, 1).contains("--slurm-cpu-memory")).isEqualTo(advised);
  }
}
