package io.gleaner.worker.resources;

import static io.gleaner.resources.MemorySize.MIB;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ControlGroups;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.settings.ItemNeeds.Limits;
import io.gleaner.settings.ItemSetup;
import io.gleaner.worker.handler.Assignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workers on a made-up machine that has 400 MiB for items. */
@Timeout(60)
class AllocatorTest {
  private static final ItemResources MEMORY = new ItemResources(0, 100 * MIB, 0, List.of());

  private static final Size MACHINE = new Size(8000, 400 * MIB, 2000);
  private static final ItemResources PER_ITEM =
      new ItemResources(0, 0, 0, List.of("0", "1"), Set.of(Resource.values()), MACHINE);

  @TempDir private Path root;

  private final String job = UUID.randomUUID().toString();

  @BeforeEach
  void createMachine() throws IOException {
    Files.createDirectories(root.resolve("proc"));
    long kibibytes = (400 * MIB + Capacity.WORKER_MEMORY) >> 10;
    Files.writeString(root.resolve("proc/meminfo"), "MemTotal: " + kibibytes + " kB\n");
  }

  @Test
  void halvesOfGpusAreSpreadOverTheDevicesAndOverWorkers() {
    ItemResources halves = new ItemResources(0, 0, 0.5, List.of("3", "5"));
    Allocator one = worker(halves);
    Allocator other = worker(halves);

    List<Allocation> taken = Stream.of(one, other, other, one).map(it -> take(it, 0)).toList();

    assertThat(taken).extracting(AllocatorTest::devices).containsExactly("3", "5", "3", "5");
    assertThat(tryToTake(other, 0)).isNull();
    taken.get(3).close();
    assertThat(devices(take(other, 0))).isEqualTo("5");
  }

  @ParameterizedTest
  @CsvSource({
    "SLURM_JOB_ID, USER, true",
    "PBS_JOBID, USER, true",
    "LSB_JOBID, USER, true",
    "LSB_JOBINDEX, LSB_JOBID, true",
    "JOB_ID, SGE_TASK_ID, true",
    "SGE_TASK_ID, JOB_ID, true",
    "JOB_ID, USER, false"
  })
  void eachJobOfASchedulerHasItsOwnFirstGpu(String differing, String equal, boolean separate) {
    ItemSetup setup =
        new ItemSetup(new ItemResources(0, 0, 1, List.of("0")), List.of(), List.of(), false);
    take(new Allocator(setup, Map.of(differing, "1", equal, "7"), new ControlGroups(root)), 0);
    Allocator other =
        new Allocator(setup, Map.of(differing, "2", equal, "7"), new ControlGroups(root));

    assertThat(tryToTake(other, 0) != null).isEqualTo(separate);
  }

  @Test
  void anItemGetsAllItsGpusOrNone() {
    Allocator worker = worker(new ItemResources(0, 0, 2, List.of("0", "1", "2")));

    assertThat(devices(take(worker, 0))).isEqualTo("0,1");
    assertThat(tryToTake(worker, 0)).isNull();
    assertThat(devices(take(worker(new ItemResources(0, 0, 1, List.of("0", "1", "2"))), 0)))
        .isEqualTo("2");
  }

  @Test
  void anItemThatRanOutOfMemoryTakesTheRoomOfANeighbour() {
    Allocator one = worker(MEMORY);
    Allocator other = worker(MEMORY);

    take(one, 1);
    take(other, 0);
    take(other, 0);

    assertThat(tryToTake(other, 0)).isNull();
  }

  @Test
  void memoryGrowsOnlyToWhatTheMachineHas() {
    Allocator worker = worker(MEMORY);

    take(worker, 9);

    assertThat(tryToTake(worker, 0)).isNull();
  }

  @Test
  void aLargeItemIsNotOvertakenByTheSmallOnesOfAnyWorker() throws Exception {
    Allocator one = worker(MEMORY);
    Allocator other = worker(MEMORY);
    Allocation small = take(other, 0);
    CompletableFuture<Allocation> large = waitFor(one, item(2, null));

    assertThat(other.isContended()).isTrue();
    assertThat(tryToTake(other, 0)).isNull();
    small.close();
    assertThat(tryToTake(other, 0)).isNull();
    assertThat(tryToTake(one, 0)).isNull();
    large.get().close();
    assertThat(tryToTake(other, 0)).isNotNull();
  }

  @Test
  void withoutAStatedAmountAnItemThatRanOutOfMemoryRunsAlone() throws Exception {
    Allocator worker = worker(ItemResources.NONE);
    Allocation neighbour = take(worker, 0);
    CompletableFuture<Allocation> large = waitFor(worker, item(1, null));

    assertThat(tryToTake(worker, 0)).isNull();
    neighbour.close();
    try (Allocation alone = large.get()) {
      assertThat(tryToTake(worker, 0)).isNull();
    }
    assertThat(tryToTake(worker, 0)).isNotNull();
  }

  @Test
  void anItemGetsItsOwnSizeExactlyIfTheSumsFit() {
    Allocator worker = worker(PER_ITEM);
    Random random = new Random(54);
    List<Allocation> running = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      Size size =
          new Size(
              random.nextLong(1, 2000),
              random.nextLong(1, 100) * MIB,
              Math.max(0, random.nextLong(-9, 3)) * 1000);
      Size sum = running.stream().map(Allocation::size).reduce(size, Size::plus);

      Allocation taken = item(0, size).allocateFrom(worker, () -> true);

      assertThat(taken != null).as("%s fits", sum).isEqualTo(sum.fitsIn(MACHINE));
      if (taken != null) {
        running.add(taken);
      } else {
        running.remove(random.nextInt(running.size())).close();
      }
    }
  }

  @Test
  void fractionsOfGpusGoToTheFullestDevice() {
    Allocator worker = worker(PER_ITEM);
    Allocation whole = takeGpus(worker, 1000);
    assertThat(devices(takeGpus(worker, 500))).isEqualTo("1");
    whole.close();

    assertThat(Stream.of(250, 1000, 250, 0).map(it -> devices(takeGpus(worker, it))))
        .containsExactly("1", "0", "1", "");
  }

  @Test
  void anItemWithoutGpusPassesOneThatWaitsForAWholeDevice() throws Exception {
    Allocator worker = worker(PER_ITEM);
    Allocation half = takeGpus(worker, 500);
    CompletableFuture<Allocation> both = waitFor(worker, item(0, new Size(1000, MIB, 2000)));

    assertThat(devices(takeGpus(worker, 0))).isEmpty();
    half.close();
    assertThat(devices(both.get()).split(",", -1)).containsExactlyInAnyOrder("0", "1");
  }

  private Allocation takeGpus(Allocator worker, long milliGpus) {
    return requireNonNull(item(0, new Size(1000, MIB, milliGpus)).allocateFrom(worker, () -> true));
  }

  private Assignment item(int outOfMemory, @Nullable Size size) {
    Limits limits = size == null ? null : new Limits(size, null);
    return new Assignment(
        job, 0, 1, 1, 1, Bytes.EMPTY, List::of, outOfMemory, null, limits, ItemNames.WITHOUT_KEY);
  }

  private Allocator worker(ItemResources needs) {
    return new Allocator(
        new ItemSetup(needs, List.of(), List.of(), false), Map.of(), new ControlGroups(root));
  }

  /** Asks for resources on another thread, and returns once that thread has had to wait. */
  private CompletableFuture<Allocation> waitFor(Allocator worker, Assignment item)
      throws InterruptedException {
    CountDownLatch waiting = new CountDownLatch(1);
    CompletableFuture<Allocation> allocation =
        CompletableFuture.supplyAsync(() ->
            requireNonNull(
                item.allocateFrom(
                    worker,
                    () -> {
                      waiting.countDown();
                      return false;
                    })));
    waiting.await();
    return allocation;
  }

  private @Nullable Allocation tryToTake(Allocator worker, int outOfMemory) {
    return item(outOfMemory, null).allocateFrom(worker, () -> true);
  }

  private Allocation take(Allocator worker, int outOfMemory) {
    return requireNonNull(tryToTake(worker, outOfMemory), "the resources are not free");
  }

  private static String devices(Allocation allocation) {
    return requireNonNull(allocation.variables().get("CUDA_VISIBLE_DEVICES"));
  }
}
