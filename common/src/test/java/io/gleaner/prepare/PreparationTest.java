package io.gleaner.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.process.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class PreparationTest {
  @TempDir Path cache;
  private final AtomicInteger builds = new AtomicInteger();

  @Test
  void manyCallersShareOneBuildInItsFinalFolder() throws Exception {
    List<FutureTask<Path>> calls =
        Stream.generate(() -> new FutureTask<>(() -> once("a"))).limit(4).toList();
    calls.forEach(call -> DaemonThreads.start("caller", call));

    for (FutureTask<Path> call : calls) {
      assertThat(call.get().resolve("place")).hasContent(call.get().toString());
    }
    assertThat(builds).hasValue(1);
  }

  @Test
  void ofTwoBuildsThatOverlapTheFirstCompleteOneStays() throws IOException {
    HostCache entries = new HostCache(cache);

    Path folder = entries.add("a", slow -> entries.add("a", this::build));

    assertThat(folder.resolve("place")).exists();
    assertThat(cache.toFile().list()).as("one link and one copy").hasSize(2);
  }

  @Test
  void aFailedBuildQuotesTheToolAndLeavesNothing() {
    ProcessBuilder tool = new ProcessBuilder("sh", "-c", "echo no such package >&2; exit 4");

    assertThatThrownBy(
            () -> preparation().once("a", folder -> preparation().run("installing", tool)))
        .hasMessage("cannot prepare: installing failed with exit code 4: no such package");
    assertThat(cache.toFile().list()).containsOnly(".clock");
  }

  @Test
  void aCopyThatHasLostFilesIsBuiltAgain() throws IOException {
    Files.delete(once("a").resolve("place"));

    assertThat(once("a").resolve("place")).exists();
  }

  @Test
  void onlyCopiesThatNobodyUsesExpire() throws IOException {
    Path old = once("old");
    Path recent = once("recent");
    Path wanted = once("wanted");
    Path killed = Files.createDirectories(cache.resolve("a.copy-1/files"));
    Path building = Files.createDirectories(cache.resolve("a.copy-2/files"));
    age(old, HostCache.UNUSED_LIFETIME);
    age(wanted, HostCache.UNUSED_LIFETIME);
    age(recent, HostCache.ABANDONED_LIFETIME);
    age(killed, HostCache.ABANDONED_LIFETIME);

    assertThat(once("wanted")).isEqualTo(wanted);

    assertThat(Stream.of(old, recent, wanted, killed, building).filter(Files::exists))
        .containsExactly(recent, wanted, building);
  }

  @Test
  void aHeartbeatKeepsAFileNew() throws IOException {
    Path used = age(cache.resolve("files"), HostCache.UNUSED_LIFETIME);
    FileTime before = Files.getLastModifiedTime(used);

    try (Heartbeat beating = Heartbeat.start(used, Duration.ofMillis(10))) {
      await().until(() -> Files.getLastModifiedTime(used).compareTo(before) > 0);
    }
  }

  @Test
  void aSilentHostLosesItsTurn() throws Exception {
    Path file = Files.writeString(cache.resolve("a.turn"), "\nanother-boot 1 lab2");

    try (Turn turn = Turn.await(file, Duration.ofMillis(1), sentence -> {})) {
      assertThat(file).content().doesNotContain("another-boot");
    }
    assertThat(file).doesNotExist();
  }

  private Preparation preparation() {
    return new Preparation(cache, sentence -> {});
  }

  private Path once(String name) {
    return preparation().once(name, this::build);
  }

  private void build(Path folder) throws IOException {
    builds.incrementAndGet();
    Files.writeString(folder.resolve("place"), folder.toString());
  }

  private static Path age(Path folder, Duration lifetime) throws IOException {
    return Files.setLastModifiedTime(
        Files.writeString(folder.resolveSibling("used"), "\n"),
        FileTime.from(Instant.now().minus(lifetime).minusSeconds(60)));
  }
}
