package io.gleaner.coordinator.transfer;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileTree;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ByteStreams.State;
import io.gleaner.settings.SendSettings;
import io.gleaner.transfer.FileRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Answers the workers' {@linkplain FileRequest requests for files}. One thread serves all requests
 * in turns, so a worker that has stopped reading does not hold up the others. It keeps no state
 * that matters: when an answer is interrupted, its streams are removed, and the worker asks again.
 */
public final class FileSender implements AutoCloseable {
  /** Limits the memory that all answers take in Redis. */
  private static final long MAX_WAITING_BYTES = 48L << 20;

  // An answer is ahead of its reader by an equal share of half that memory, within these limits.
  // The upper one covers what a worker has in flight, has yet to drop, and may ask for next.
  private static final long MIN_AHEAD_BYTES = 2L << 20;
  private static final long MAX_AHEAD_BYTES = 12L << 20;

  /** Limits the open files and the pieces in memory. Further requests wait. */
  private static final int MAX_ANSWERS = 64;

  /** A worker that has read nothing for this long is presumed gone. */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int PAGE_SIZE = 1000;
  private static final long MAX_PAUSE_MILLIS = 50;

  private final SendSettings settings;
  private final Path folder;
  private final LedgerCalls ledger;
  private final ListedItems listed;
  private final Map<String, Transfer> transfers = new LinkedHashMap<>();
  private final ByteBuffer buffer = ByteBuffer.allocate(ByteStreams.MAX_PIECE_BYTES);
  private final StopSignal closed = new StopSignal();

  /**
   * Creates a sender without starting it. The Job must be filled from {@link #input}. Relative
   * paths are resolved against the folder.
   */
  public FileSender(SendSettings settings, Path folder, LedgerCalls ledger, ItemSource input) {
    this.settings = settings;
    this.folder = folder;
    this.ledger = ledger;
    this.listed = new ListedItems(input, settings.pickled());
  }

  /** Throws a configuration error if a file of {@code --send} cannot be read. */
  public static void check(SendSettings settings) {
    for (String file : settings.files()) {
      try {
        Path path = RawPath.of(Bytes.utf8(file));
        new FileTree(path).next();
        if (!Files.isReadable(path)) {
          throw new AccessDeniedException(file);
        }
      } catch (IOException e) {
        throw GleanerException.configuration(
            "--send %s cannot be read: %s.".formatted(file, DiskSpace.reason(e)), e);
      }
    }
  }

  /** Returns the Job's input. Only files of items that were read from it are sent. */
  public ItemSource input() {
    return listed;
  }

  /** Serves requests until this sender is closed. */
  public void serve() {
    try {
      long pause = 0;
      while (closed.pause(Duration.ofMillis(pause))) {
        pause = serveOnce(System.nanoTime()) ? 0 : Math.min(MAX_PAUSE_MILLIS, pause + 1);
      }
    } finally {
      transfers.values().forEach(transfer -> transfer.answer.close());
    }
  }

  /** Gives each request one turn, and returns whether anything was sent. */
  boolean serveOnce(long now) {
    Map<String, State> requests = list(FileRequest.REQUESTS);
    if (requests.isEmpty() && transfers.isEmpty()) {
      return false;
    }
    Map<String, State> answers = list(FileRequest.ANSWERS);
    // These are left over from an earlier coordinator, or from a worker that has given up.
    answers.keySet().stream().filter(id -> !transfers.containsKey(id)).forEach(this::abandon);
    List.copyOf(transfers.keySet()).stream()
        .filter(id -> !requests.containsKey(id))
        .forEach(this::abandon);
    for (String id : requests.keySet()) {
      if (transfers.size() < MAX_ANSWERS
          && !transfers.containsKey(id)
          && !answers.containsKey(id)) {
        begin(id, now);
      }
    }
    boolean sent = false;
    for (String id : List.copyOf(transfers.keySet())) {
      String report = Objects.requireNonNull(requests.get(id)).note();
      sent |= advance(id, report, answers.getOrDefault(id, new State(id, 0, 0, "")), now);
    }
    return sent;
  }

  /** Returns the streams with this prefix, by the rest of their names. */
  private Map<String, State> list(String prefix) {
    Map<String, State> all = new LinkedHashMap<>();
    List<State> page = List.of();
    do {
      String after = page.isEmpty() ? "" : page.getLast().name();
      page = ledger.streams(streams -> streams.list(prefix, after, PAGE_SIZE));
      page.forEach(state -> all.put(state.name().substring(prefix.length()), state));
    } while (page.size() == PAGE_SIZE);
    return all;
  }

  private void begin(String id, long now) {
    Bytes bytes =
        ledger.streams(streams -> streams.read(FileRequest.requestStream(id), 0, 1)).bytes();
    try {
      answerTo(FileRequest.decode(bytes))
          .ifPresent(answer -> transfers.put(id, new Transfer(answer, now)));
    } catch (IOException e) {
      abandon(id);
    }
  }

  /**
   * Returns the answer to a request, or nothing if the input has not been read up to its item yet.
   */
  private Optional<Answer> answerTo(FileRequest request) {
    WorkItem item = request.item();
    ListedItems.Listed known = item == null ? ListedItems.Listed.YES : listed.contains(item);
    if (known == ListedItems.Listed.NOT_READ_YET) {
      return Optional.empty();
    }
    if (known == ListedItems.Listed.NO) {
      return Optional.of(
          Answer.refusing(
              "files are sent only for items of the input, not for items that a command has added"));
    }
    try {
      List<Bytes> paths =
          item == null
              ? settings.files().stream().map(Bytes::utf8).toList()
              : settings.inputsOf(item);
      Bytes path =
          request.position() >= 0 && request.position() < paths.size()
              ? paths.get(request.position())
              : Bytes.EMPTY;
      boolean valid = path.size() > 0 && path.latin1().indexOf('\0') < 0;
      return Optional.of(
          valid
              ? new Answer(RawPath.of(folder, path), request)
              : Answer.refusing("the run was not told to send it"));
    } catch (GleanerException e) {
      return Optional.of(Answer.refusing(String.valueOf(e.getMessage())));
    }
  }

  /** Appends the next piece of an answer if there is room, and returns whether it did. */
  private boolean advance(String id, String report, State state, long now) {
    Transfer transfer = Objects.requireNonNull(transfers.get(id));
    // A worker is not stalled while it waits for this sender.
    boolean waiting = state.start() == state.end() && transfer.piece.size() > 0;
    if (state.start() != transfer.read || !report.equals(transfer.report) || waiting) {
      transfer.report = report;
      transfer.read = state.start();
      transfer.lastProgress = now;
    }
    if (state.end() != transfer.written || now - transfer.lastProgress > STALL_NANOS) {
      abandon(id);
      return false;
    }
    long share = Math.min(MAX_AHEAD_BYTES, MAX_WAITING_BYTES / 2 / transfers.size());
    if (transfer.written - transfer.read >= Math.max(MIN_AHEAD_BYTES, share)) {
      return false;
    }
    if (transfer.piece.size() == 0) {
      transfer.piece = transfer.answer.nextPiece(buffer);
    }
    if (transfer.piece.size() == 0) {
      return false;
    }
    String name = FileRequest.answerStream(id);
    long end =
        ledger
            .streams(streams ->
                streams.append(name, transfer.written, transfer.piece, "", MAX_WAITING_BYTES))
            .end();
    if (end != transfer.written + transfer.piece.size()) {
      return false;
    }
    transfer.written = end;
    transfer.piece = Bytes.EMPTY;
    // Move to the back, so that all answers get their turn when there is little room.
    transfers.put(id, transfers.remove(id));
    return true;
  }

  private void abandon(String id) {
    Transfer transfer = transfers.remove(id);
    if (transfer != null) {
      transfer.answer.close();
    }
    ledger.streams(streams -> streams.remove(FileRequest.requestStream(id)));
    ledger.streams(streams -> streams.remove(FileRequest.answerStream(id)));
  }

  @Override
  public void close() {
    closed.request();
  }

  /** An answer and how far it has come. */
  private static final class Transfer {
    final Answer answer;

    /** The piece that is to be appended next, or empty if it has not been produced yet. */
    Bytes piece = Bytes.EMPTY;

    /** The note of the request's stream, which the worker changes while bytes arrive. */
    String report = "";

    long written;
    long read;
    long lastProgress;

    Transfer(Answer answer, long now) {
      this.answer = answer;
      this.lastProgress = now;
    }
  }
}
