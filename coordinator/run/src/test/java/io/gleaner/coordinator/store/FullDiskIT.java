package io.gleaner.coordinator.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.SmallDisk;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(60)
@Isolated("sets how the process waits for room")
class FullDiskIT {
  private static final int LINES = 20;

  private final StopSignal stop = new StopSignal();
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  @Test
  void what_is_written_to_a_full_disk_waits_for_room_and_is_whole(@TempDir Path folder)
      throws Exception {
    DiskSpace.waitBy(stop::goOnOrThrow, Notices.to(said::add));
    try (SmallDisk disk = SmallDisk.mount(folder, 4)) {
      Path file = folder.resolve("lines");
      try (AppendChannel lines = new AppendChannel(file)) {
        disk.fill();
        CompletableFuture<?> writing = CompletableFuture.runAsync(() -> write(lines));

        assertThat(said.poll(30, TimeUnit.SECONDS))
            .isEqualTo(
                "disk full: there is no room for %s (No space left on device). Waiting for free space.",
                file);
        assertThat(writing).isNotDone();
        disk.free();
        writing.get(30, TimeUnit.SECONDS);
        assertThat(said).containsExactly("disk space is available again; continuing.");
      }
      assertThat(lengths(file)).hasSize(LINES).containsOnly(100_000);
    }
  }

  @Test
  void a_stop_ends_the_wait_and_leaves_only_whole_lines(@TempDir Path folder) throws Exception {
    DiskSpace.waitBy(stop::goOnOrThrow, Notices.to(said::add));
    try (SmallDisk disk = SmallDisk.mount(folder, 1)) {
      Path file = folder.resolve("lines");
      AppendChannel lines = new AppendChannel(file);
      lines.append(line(1000));
      CompletableFuture<?> writing =
          CompletableFuture.runAsync(() -> lines.append(line(2_000_000)));
      assertThat(said.poll(30, TimeUnit.SECONDS)).contains("no room");

      stop.request();

      assertThatThrownBy(() -> writing.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(StoppedException.class);
      // Nothing is left to write: the line that did not fit is gone.
      lines.close();
      assertThat(said).as("it was told once").isEmpty();
      assertThat(lengths(file)).containsExactly(1000);
    }
  }

  @Test
  void after_a_stop_in_the_middle_of_a_line_the_next_one_is_sound(@TempDir Path folder)
      throws Exception {
    DiskSpace.waitBy(stop::goOnOrThrow, Notices.to(said::add));
    try (SmallDisk disk = SmallDisk.mount(folder, 1)) {
      Path file = folder.resolve("lines");
      try (AppendChannel lines = new AppendChannel(file)) {
        lines.append(line(1000));
        disk.fill();
        CompletableFuture<?> writing = CompletableFuture.runAsync(() -> write(lines));
        assertThat(said.poll(30, TimeUnit.SECONDS)).contains("no room");
        stop.request();
        assertThatThrownBy(() -> writing.get(30, TimeUnit.SECONDS))
            .hasCauseInstanceOf(StoppedException.class);

        disk.free();
        lines.append(line(2000));
      }
      assertThat(lengths(file)).containsExactly(1000, 2000);
    }
  }

  private static void write(AppendChannel lines) {
    for (int i = 0; i < LINES; i++) {
      lines.append(line(100_000));
    }
    lines.sync();
  }

  private static byte[] line(int length) {
    return ("x".repeat(length) + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  private static List<Integer> lengths(Path file) throws IOException {
    return Files.readAllLines(file).stream().map(String::length).toList();
  }
}
