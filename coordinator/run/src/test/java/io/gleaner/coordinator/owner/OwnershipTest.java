package io.gleaner.coordinator.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests nodes that share a state folder, each with a lock file of its own. */
@Timeout(120)
class OwnershipTest {
  private static final Duration FAST = Duration.ofMillis(2);
  private static final Duration PAUSED = Duration.ofDays(1);

  /** The beat interval of a node that must not find a live owner silent, even under load. */
  private static final Duration PATIENT = Duration.ofSeconds(1);

  private final StateFolder folder;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  OwnershipTest(@TempDir Path home) {
    folder = new StateFolder(new JobName("job"), home.resolve("job")).create();
  }

  @Test
  void two_nodes_that_resume_at_the_same_moment_never_both_get_the_folder() {
    for (int round = 0; round < 50; round++) {
      // In every other round, both nodes must first replace a silent owner.
      try (StateLock old = StateLock.take(node("old", PAUSED), folder)) {
        boolean silent = round % 2 == 0;
        if (!silent) {
          old.close();
        }
        Owner replaceable = node("a", FAST).ownerElsewhere(folder).orElse(null);
        CyclicBarrier start = new CyclicBarrier(2);
        List<Future<Optional<StateLock>>> tries =
            Stream.of("a", "b")
                .map(name -> Background.begin(name, () -> race(name, replaceable, start)))
                .toList();
        List<StateLock> winners =
            tries.stream().flatMap(it -> Background.result(it).stream()).toList();
        assertThat(winners).hasSize(1);
        assertThat(winners.get(0).isReplaced()).isFalse();
        assertThat(old.isReplaced()).isEqualTo(silent);
        winners.get(0).close();
      }
    }
  }

  private Optional<StateLock> race(String name, @Nullable Owner silent, CyclicBarrier start)
      throws Exception {
    start.await();
    try {
      return Optional.of(StateLock.claim(node(name, PAUSED), folder, silent));
    } catch (FolderInUseException e) {
      return Optional.empty();
    }
  }

  @Test
  void an_owner_with_a_heartbeat_keeps_the_folder_until_it_releases_it() {
    Node other = node("b", PATIENT);
    try (StateLock lock = StateLock.take(node("a", FAST), folder)) {
      assertThat(node("a", PATIENT).ownership(folder)).isEqualTo(new Ownership.LiveHere());
      assertThat(other.ownership(folder)).isInstanceOf(Ownership.LiveElsewhere.class);
      evict(other);
      assertThatThrownBy(() -> StateLock.take(other, folder))
          .hasMessageStartingWith("Job job is already running on a (pid");
    }
    assertThat(other.ownership(folder)).isEqualTo(new Ownership.Free());
  }

  @Test
  void a_held_lock_means_alive_even_without_a_heartbeat() {
    Node sharingLocks = new Node(node("b", FAST).machine(), "lock-a", FAST);
    try (StateLock lock = StateLock.take(node("a", PAUSED), folder)) {
      assertThat(sharingLocks.ownership(folder)).isInstanceOf(Ownership.LiveElsewhere.class);
      evict(sharingLocks);
      assertThat(lock.isReplaced()).isFalse();
    }
  }

  @Test
  void a_silent_owner_is_replaced_only_on_request() {
    Node other = node("b", FAST);
    try (StateLock lock = StateLock.take(node("a", PAUSED), folder)) {
      assertThat(other.ownership(folder)).isInstanceOf(Ownership.Silent.class);
      assertThatThrownBy(() -> StateLock.take(other, folder))
          .isInstanceOf(FolderInUseException.class);
      assertThat(lock.isReplaced()).isFalse();
      evict(other);
      assertThat(lock.isReplaced()).isTrue();
      assertThat(notices).singleElement().asString().contains("on a, which is silent");
    }
  }

  @Test
  void an_owner_that_wakes_during_the_wait_is_kept() throws IOException {
    try (StateLock lock = StateLock.take(node("a", PAUSED), folder)) {
      Generation generation = Generation.latest(folder);
      StateLock.evictSilentOwner(
          node("b", FAST),
          folder,
          new StopSignal(),
          Notices.to(notice -> {
            try {
              generation.beat(1);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }));
      assertThat(lock.isReplaced()).isFalse();
    }
  }

  @Test
  void a_replaced_owner_reaches_none_of_its_successors_files() throws IOException {
    // The old owner has another path to the folder, as a fence applies to the whole process.
    StateFolder oldView = new StateFolder(folder.job(), folder.path().resolve("."));
    Path data = folder.createFolder("redis/appendonlydir").resolve("changes");
    try (StateLock old = StateLock.take(node("a", PAUSED), oldView);
        OutputStream log = Files.newOutputStream(folder.file("results-1"));
        OutputStream redis = Files.newOutputStream(data)) {
      log.write('1');
      redis.write('1');
      evict(node("b", FAST));
      try (StateLock successor = StateLock.take(node("b", PAUSED), folder)) {
        log.write('2');
        redis.write('2');
        oldView.delete("results-1");
        assertThatThrownBy(() -> oldView.write("note", "x")).hasMessageContaining("taken over");
        assertThatThrownBy(old::removeFolder).hasMessageContaining("taken over");
        assertThat(old.fenced("redis")).doesNotExist();
        old.close();
        assertThat(successor.isReplaced()).isFalse();
        assertThat(folder.file(EmbeddedRun.OWNER_FILE)).exists();
      }
    }
    assertThat(folder.file("results-1")).hasContent("1");
    assertThat(data).hasContent("1");
    assertThat(new RedisData(folder).isFreshCopy()).isTrue();
  }

  @Test
  void the_next_owner_completes_a_takeover_that_was_cut_short() throws IOException {
    Node node = node("a", PAUSED);
    Files.writeString(folder.createFolder("redis.replaced").resolve("data"), "1");
    Generation.latest(folder)
        .createNext(OwnerRecord.create(node.machine(), ""), /* takeover= */ true)
        .orElseThrow()
        .release();
    assertThat(new RedisData(folder).exists()).isTrue();
    StateLock.take(node, folder).close();
    assertThat(folder.file("redis/data")).hasContent("1");
    assertThat(folder.file("redis.replaced")).doesNotExist();
  }

  @Test
  void a_process_that_was_paused_cannot_claim_a_number_that_has_passed() throws IOException {
    Node node = node("a", PAUSED);
    Generation seenBeforePause = Generation.latest(folder);
    StateLock.take(node, folder).close();
    try (StateLock current = StateLock.take(node, folder)) {
      assertThat(
              seenBeforePause.createNext(
                  OwnerRecord.create(node.machine(), ""), /* takeover= */ false))
          .isEmpty();
      assertThat(current.isReplaced()).isFalse();
    }
  }

  @Test
  void a_claim_that_a_power_cut_has_emptied_leaves_the_folder_free() throws IOException {
    Files.createFile(folder.createFolder("owners/7").resolve("claim"));
    StateLock.take(node("a", PAUSED), folder).close();
    assertThat(folder.file("owners").toFile().list()).containsExactly("8");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same machine, a, system, boot, false, lock, true",
    "a restarted container, a, system, boot, true, lock, true",
    "the machine after a reboot, a, system, later, false, other, true",
    "another node with the same image, b, system, other, false, lock, false",
    "another machine with the same name, a, other, other, false, lock, false",
    "a container with the same name elsewhere, a, system, other, true, lock, false",
    "another mount while the owner lives, a, system, boot, false, other, false"
  })
  void a_free_lock_proves_death_only_on_the_owners_machine(
      String place,
      String name,
      String installation,
      String boot,
      boolean container,
      String lock,
      boolean proves) {
    OwnerRecord written =
        OwnerRecord.create(new Machine("a", "system", "boot", Machine.INITIAL_NAMESPACE), "lock");
    Machine here =
        new Machine(name, installation, boot, container ? "pid:[1]" : Machine.INITIAL_NAMESPACE);
    assertThat(OwnerRecord.parse(written.text()).orElseThrow().isLocalTo(here, lock))
        .as(place)
        .isEqualTo(proves);
  }

  private void evict(Node node) {
    StateLock.evictSilentOwner(node, folder, new StopSignal(), Notices.to(notices::add));
  }

  private static Node node(String name, Duration beatInterval) {
    return new Node(new Machine(name, "", "boot-" + name, ""), "lock-" + name, beatInterval);
  }
}
