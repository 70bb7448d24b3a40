package io.gleaner.coordinator.owner;

import io.gleaner.disk.OwnPath;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One owner's turn with a state folder, stored as {@code owners/NUMBER}. The highest number counts.
 *
 * <p>That folder holds the {@link OwnerRecord}, and a workspace that is named by the owner's token
 * and holds the heartbeat. The owner releases the state folder by deleting the heartbeat. A
 * successor removes the whole generation, after which no path through the workspace leads anywhere.
 *
 * @param number 0 if the state folder has never been claimed
 * @param claim null if there is none, or if it is damaged
 */
record Generation(StateFolder folder, long number, @Nullable OwnerRecord claim) {
  private static final String OWNERS = StateEntry.OWNERS.fileName();
  private static final String CLAIM = "claim";
  private static final String HEARTBEAT = "heartbeat";

  /** Exists until a {@link Takeover} is complete, and is passed on if its process dies first. */
  private static final String TAKEOVER = "takeover";

  static Generation latest(StateFolder folder) throws IOException {
    while (true) {
      long number = highestNumber(folder);
      Optional<String> text = read(path(folder, number).resolve(CLAIM));
      if (text.isPresent() || number == highestNumber(folder)) {
        return new Generation(
            folder, number, text.isPresent() ? OwnerRecord.parse(text.get()).orElse(null) : null);
      }
    }
  }

  /**
   * Creates the next generation and removes all earlier ones. Returns empty if another process was
   * faster.
   *
   * @param takeover whether this generation's owner may still be alive
   */
  Optional<Generation> createNext(OwnerRecord successor, boolean takeover) throws IOException {
    Generation next = new Generation(folder, number + 1, successor);
    String token = successor.owner().token();
    Path draft = folder.createFolder(OWNERS).resolve("." + token);
    try {
      Files.createDirectory(draft);
      Files.writeString(Files.createDirectory(draft.resolve(token)).resolve(HEARTBEAT), "0");
      Files.writeString(draft.resolve(CLAIM), successor.text());
      if (takeover || needsTakeover()) {
        Files.createFile(draft.resolve(TAKEOVER));
      }
      // A folder cannot be renamed over one that has content, so only one process succeeds.
      own(draft).moveTo(own(next.path()));
    } catch (IOException e) {
      own(draft).delete();
      if (highestNumber(folder) <= number) {
        throw e;
      }
    }
    // NFS can report an error for a rename that took place. And a process that was paused may have
    // got a number that others have used and removed since.
    if (next.heartbeat().isEmpty() || highestNumber(folder) != next.number) {
      return Optional.empty();
    }
    next.removeEarlierEntries();
    return Optional.of(next);
  }

  private void removeEarlierEntries() throws IOException {
    for (Path entry : entries(folder)) {
      if (numberOf(entry) < number) {
        try {
          // The rename comes first, so that nobody uses a folder that is half deleted.
          OwnPath removed = own(entry.resolveSibling("." + UUID.randomUUID()));
          own(entry).moveTo(removed);
          removed.delete();
        } catch (NoSuchFileException e) {
          // A process that lost the race has removed its draft.
        }
      }
    }
  }

  /**
   * Returns a text that changes with each beat, or empty if the generation was released or removed.
   * The file is opened each time, because only that makes NFS bypass its cache.
   */
  Optional<String> heartbeat() throws IOException {
    return claim == null ? Optional.empty() : read(workspace().resolve(HEARTBEAT));
  }

  /** Overwrites the heartbeat in place, which needs no free space and cannot bring it back. */
  void beat(long count) throws IOException {
    Files.writeString(
        workspace().resolve(HEARTBEAT), Long.toString(count), StandardOpenOption.WRITE);
  }

  void release() throws IOException {
    inWorkspace(HEARTBEAT).deleteFile();
  }

  boolean needsTakeover() {
    return Files.exists(path().resolve(TAKEOVER));
  }

  void completeTakeover() throws IOException {
    // Unlike a deletion, a move fails if this generation has been removed.
    own(workspace().resolve("..").resolve(TAKEOVER)).moveTo(inWorkspace(TAKEOVER));
    inWorkspace(TAKEOVER).deleteFile();
  }

  Owner owner() {
    return Objects.requireNonNull(claim).owner();
  }

  Path workspace() {
    return path().resolve(owner().token());
  }

  /**
   * Returns a path to an entry of the state folder that works only while this generation exists.
   */
  OwnPath fenced(String name) {
    return own(workspace().resolve("../../..").resolve(name));
  }

  OwnPath inWorkspace(String name) {
    return own(workspace().resolve(name));
  }

  private OwnPath own(Path entry) {
    return folder.own().below(entry);
  }

  private Path path() {
    return path(folder, number);
  }

  private static Path path(StateFolder folder, long number) {
    return folder.file(OWNERS).resolve(Long.toString(number));
  }

  private static long highestNumber(StateFolder folder) throws IOException {
    long highest = 0;
    for (Path entry : entries(folder)) {
      highest = Math.max(highest, numberOf(entry));
    }
    return highest;
  }

  private static long numberOf(Path entry) {
    String name = String.valueOf(entry.getFileName());
    return name.matches("[0-9]{1,18}") ? Long.parseLong(name) : 0;
  }

  private static List<Path> entries(StateFolder folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder.file(OWNERS))) {
      return entries.toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
