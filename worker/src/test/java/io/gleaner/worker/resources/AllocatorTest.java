package io.gleaner.worker.resources;

import static io.gleaner.resources.MemorySize.MIB;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.resources.Capacity;
import io.gleaner.resources.ControlGroups;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.ItemSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers on a made-up machine that has 400 MiB for items. */
@Timeout(60)
class AllocatorTest {
  private static final ItemResources MEMORY = new ItemResources(0, 100 * MIB, 0, List.of());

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
    CompletableFuture<Allocation> large = waitFor(one, 2);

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
    CompletableFuture<Allocation> large = waitFor(worker, 1);

    assertThat(tryToTake(worker, 0)).isNull();
    neighbour.close();
    try (Allocation alone = large.get()) {
      assertThat(tryToTake(worker, 0)).isNull();
    }
    assertThat(tryToTake(worker, 0)).isNotNull();
  }

  private Allocator worker(ItemResources needs) {
    return new Allocator(
        new ItemSetup(needs, List.of(), List.of(), false), Map.of(), new ControlGroups(root));
  }

  /** Asks for resources on another thread, and returns once that thread has had to wait. */
  private CompletableFuture<Allocation> waitFor(Allocator worker, int outOfMemory)
      throws InterruptedException {
    CountDownLatch waiting = new CountDownLatch(1);
    CompletableFuture<Allocation> allocation =
        CompletableFuture.supplyAsync(
            () ->
                requireNonNull(
                    worker.allocate(
                        job,
                        outOfMemory,
                        () -> {
                          waiting.countDown();
                          return false;
                        })));
    waiting.await();
    return allocation;
  }

  private @Nullable Allocation tryToTake(Allocator worker, int outOfMemory) {
    return worker.allocate(job, outOfMemory, () -> true);
  }

  private Allocation take(Allocator worker, int outOfMemory) {
    return requireNonNull(tryToTake(worker, outOfMemory), "the resources are not free");
  }

  private static String devices(Allocation allocation) {
    return requireNonNull(allocation.variables().get("CUDA_VISIBLE_DEVICES"));
  }
}
