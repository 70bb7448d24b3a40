package io.gleaner.prepare;

import io.gleaner.disk.OwnPath;
import io.gleaner.platform.ThisHost;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A file that tells other processes to wait, because its owner is doing their work too. It uses no
 * file locks, and two processes may have a turn at once, so nothing may rely on it for safety.
 */
final class PreparationTurn implements AutoCloseable {
  /** How long an owner may show no sign of life before it loses its turn. */
  static final Duration MAX_SILENCE = Duration.ofSeconds(30);

  private static final Duration BEAT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration NOTICE_DELAY = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 200;

  /** Is equal for processes that can see each other's process ids. */
  private static final String PROCESS_SPACE =
      ThisHost.name() + ThisHost.boot() + ThisHost.pidNamespace();

  private static final String THIS_OWNER =
      "%s %s %s".formatted(PROCESS_SPACE, ProcessHandle.current().pid(), ThisHost.name());

  private final OwnPath file;
  private final Heartbeat heartbeat;

  private PreparationTurn(OwnPath file, Heartbeat heartbeat) {
    this.file = file;
    this.heartbeat = heartbeat;
  }

  /** Waits until the file's owner has finished, died or fallen silent, and takes its place. */
  static PreparationTurn await(OwnPath own, Duration maxSilence, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path file = own.path();
    long began = System.nanoTime();
    long heardAt = began;
    FileTime lastBeat = FileTime.fromMillis(0);
    boolean told = false;
    while (!create(file)) {
      try {
        // Opening the file first makes an NFS client ask for its current time.
        String[] owner = Files.readString(file).strip().split(" ", 3);
        FileTime beat = Files.getLastModifiedTime(file);
        long now = System.nanoTime();
        if (!beat.equals(lastBeat)) {
          lastBeat = beat;
          heardAt = now;
        }
        if (isDead(owner) || now - heardAt > maxSilence.toNanos()) {
          own.deleteFile();
        } else if (!told && now - began > NOTICE_DELAY.toNanos()) {
          told = true;
          progress.accept(
              "waiting for a process on %s, which is already preparing this image or software."
                  .formatted(owner[owner.length - 1]));
        }
      } catch (IOException e) {
        // The owner has probably just removed the file. NFS reports that in several ways.
        if (System.nanoTime() - heardAt > maxSilence.multipliedBy(2).toNanos()) {
          throw e;
        }
      }
      Thread.sleep(POLL_MILLIS);
    }
    return new PreparationTurn(own, Heartbeat.start(file, BEAT_INTERVAL));
  }

  private static boolean create(Path file) throws IOException {
    try {
      Files.writeString(file, "\n" + THIS_OWNER, StandardOpenOption.CREATE_NEW);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  private static boolean isDead(String[] owner) {
    return owner.length == 3
        && owner[0].equals(PROCESS_SPACE)
        && ProcessHandle.of(Long.parseLong(owner[1])).isEmpty();
  }

  @Override
  public void close() {
    heartbeat.close();
    try {
      if (Files.readString(file.path()).strip().equals(THIS_OWNER)) {
        file.deleteFile();
      }
    } catch (IOException e) {
      // The others go on once the file has been silent for long enough.
    }
  }
}
