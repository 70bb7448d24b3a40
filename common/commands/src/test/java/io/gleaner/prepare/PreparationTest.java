package io.gleaner.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.disk.OwnPath;
import io.gleaner.jvm.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
    assertThat(cache).isEmptyDirectory();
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
    Files.createFile(killed.resolveSibling(".gleaner-cache"));
    Files.createFile(building.resolveSibling(".gleaner-cache"));
    age(old, HostCache.UNUSED_LIFETIME);
    age(wanted, HostCache.UNUSED_LIFETIME);
    age(recent, HostCache.ABANDONED_LIFETIME);
    age(killed, HostCache.ABANDONED_LIFETIME);

    assertThat(once("wanted")).isEqualTo(wanted);

    assertThat(Stream.of(old, recent, wanted, killed, building).filter(Files::exists))
        .containsExactly(recent, wanted, building);
  }

  @Test
  void aFolderWithoutTheMarkerExpiresOnlyIfItIsACopyOfAnEarlierRelease() throws IOException {
    Path users = Files.createDirectories(cache.resolve("tumor.copy-0123abcd/files"));
    Path released = Files.createDirectories(cache.resolve("image.copy-0123abcd/files"));
    Files.createFile(released.resolveSibling("sample"));
    for (Path old :
        List.of(users.resolveSibling(""), Files.createFile(released.resolveSibling("used")))) {
      Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    }

    new HostCache(cache).removeExpired();

    assertThat(cache.toFile().list()).containsExactly("tumor.copy-0123abcd");
    assertThat(users).exists();
  }

  @Test
  void anotherUsersCacheIsNotUsed() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a folder away");
    Path theirs = Files.createDirectory(cache.resolve("prepared"));
    Files.setAttribute(theirs, "unix:uid", 12_345);

    assertThat(new Preparation(theirs, text -> {}).once("a", this::build))
        .startsWith(cache.resolve("prepared-root"));
    assertThat(theirs).isEmptyDirectory();
  }

  @Test
  void aUserWithoutAHomeHasATemporaryCache() {
    assertThat(UserCache.folder(Map.of("HOME", "?")))
        .hasParentRaw(Path.of(System.getProperty("java.io.tmpdir")));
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

    try (PreparationTurn turn =
        PreparationTurn.await(
            OwnPath.ifNamedAfter(file, "a").orElseThrow(), Duration.ofMillis(1), sentence -> {})) {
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
