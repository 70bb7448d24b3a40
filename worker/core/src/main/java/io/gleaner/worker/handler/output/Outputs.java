package io.gleaner.worker.handler.output;

import io.gleaner.disk.AttemptFolder;
import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Notices;
import io.gleaner.item.AttemptId;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.transfer.StreamSender;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Stopwatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the output of a worker's attempts into results. A small output travels inside its result. A
 * large one is made durable on the coordinator's disk first, and the result only refers to it. That
 * happens while the attempt still counts as running, so its lease is renewed and it can be stopped.
 *
 * <p>This class is thread-safe.
 */
public final class Outputs {
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
  private static final Duration NOTICE_DELAY = Duration.ofSeconds(3);
  private static final long NOTICE_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

  final ResultMemory memory;
  private final int inlineBytes;
  private final int inlineFileBytes;
  private final long maxResult;
  private final AttemptStreams streams;
  private final Notices notices;
  private final AtomicLong nextNoticeAt = new AtomicLong(System.nanoTime());
  private @Nullable StreamSender sender;
  private volatile boolean discarding;

  /**
   * Creates the outputs of one worker.
   *
   * @param maxResult an attempt with more bytes than this fails for good
   * @param inlineBytes the most bytes that travel inside a result
   * @param inlineFileBytes the most of those bytes that may be an --output file
   * @param notices is told when an output waits for a collector
   */
  public Outputs(
      long maxResult,
      int inlineBytes,
      int inlineFileBytes,
      AttemptStreams streams,
      ResultMemory memory,
      Notices notices) {
    this.maxResult = maxResult;
    this.inlineBytes = inlineBytes;
    this.inlineFileBytes = inlineFileBytes;
    this.streams = streams;
    this.memory = memory;
    this.notices = notices;
  }

  /** Returns the outputs of a handler whose limit keeps every output inside its result. */
  public static Outputs inline(int maxResult) {
    AttemptStreams none =
        new AttemptStreams(
            null,
            () -> {
              throw new IllegalStateException("no output is large enough for a stream");
            });
    return new Outputs(maxResult, maxResult, maxResult, none, new ResultMemory(), Notices.NONE);
  }

  /** Makes all later outcomes leave out their outputs, because the Job keeps no results. */
  public void discardAll() {
    discarding = true;
  }

  /** Returns the maximum size of a result in bytes. */
  public long maxResult() {
    return maxResult;
  }

  /** Returns an empty buffer for an attempt's result, which the caller must close. */
  public OutputBuffer buffer(Assignment attempt, BooleanSupplier stopped) {
    return new OutputBuffer(
        this, attempt.index(), attempt.token(), "stdout", maxResult, inlineBytes, stopped);
  }

  /** Returns an empty buffer for up to {@code limit} bytes from which a result is made later. */
  public OutputBuffer scratch(Assignment attempt, long limit, BooleanSupplier stopped) {
    // An encoded result is longer than the result, and a small one should not need a disk.
    int inMemory = 2 * inlineBytes;
    return new OutputBuffer(
        this, attempt.index(), attempt.token(), "scratch", limit, inMemory, stopped);
  }

  /**
   * Returns the outcome with the buffer's bytes as its output, or a failure if they cannot become a
   * result. This may wait for disk space or for a collector.
   */
  public AttemptOutcome deliver(
      AttemptOutcome ran, OutputBuffer output, Assignment attempt, Stopwatch watch) {
    if (output.isTooLarge()) {
      // Discard truncated output: it may end in the middle of a line, and would then be joined to
      // the next result.
      return tooLarge(ran.kind() == Kind.DONE ? 1 : ran.exitCode(), ran.errorTail(), watch);
    }
    if (discarding) {
      return ran;
    }
    try {
      output.requireWritten();
      if (output.size() <= inlineBytes) {
        memory.admit(output.size(), output.stopped);
        return output.size() == 0 ? ran : ran.withOutput(output.bytes(), LargeOutput.NONE);
      }
      if (ran.kind() != Kind.DONE && output.stopped.getAsBoolean()) {
        // The worker releases the item, so nobody will see this output.
        return ran;
      }
      if (streams.folder() == null) {
        send(output.name(), output.file().channel(), attempt, output.stopped);
      } else {
        output.file().sync();
        output.keep();
      }
      return ran.withOutput(Bytes.EMPTY, new LargeOutput(output.name(), output.size()));
    } catch (IOException e) {
      return notStored(e, ran.errorTail(), watch);
    }
  }

  /** Delivers, as the other {@code deliver} does, the output that an outcome holds in memory. */
  public AttemptOutcome deliver(
      AttemptOutcome ran, Assignment attempt, Stopwatch watch, BooleanSupplier stopped) {
    try (OutputBuffer output = buffer(attempt, stopped)) {
      output.write(ran.output().array(), 0, ran.output().size());
      return deliver(ran.withOutput(Bytes.EMPTY, LargeOutput.NONE), output, attempt, watch);
    }
  }

  /**
   * Returns whether an output is so small that it can stay in its outcome without being delivered.
   */
  public boolean isTrivial(Bytes output) {
    return output.size() <= ResultMemory.FREE_BYTES && output.size() <= inlineBytes;
  }

  /** Returns the outcome with an --output file that is sent to the collector under this name. */
  public AttemptOutcome deliverFile(
      AttemptOutcome ran,
      Bytes name,
      FileChannel file,
      Assignment attempt,
      Stopwatch watch,
      BooleanSupplier stopped) {
    try {
      long size = file.size();
      if (size + ran.outputSize() > maxResult) {
        String error =
            "its output and its --output file total %,d bytes, which exceeds --max-result (%,d bytes)";
        error = String.format(Locale.ROOT, error, size + ran.outputSize(), maxResult);
        return watch.rejected(ran, Kind.FAILED_FOR_GOOD, error);
      }
      if (size <= inlineFileBytes && size + ran.output().size() <= inlineBytes) {
        memory.admit(size, stopped);
        Bytes content = OutputBuffer.read(Channels.newInputStream(file), (int) size);
        return ran.with(new OutputFile(name, content));
      }
      String stream = streamName(attempt.index(), attempt.token(), "file");
      send(stream, file, attempt, stopped);
      return ran.with(new OutputFile(name, Bytes.EMPTY, new LargeOutput(stream, size)));
    } catch (IOException e) {
      return notStored(e, ran.errorTail(), watch);
    }
  }

  /** Returns the outcome of an attempt whose output exceeds the limit. */
  public AttemptOutcome tooLarge(int exitCode, String errorTail, Stopwatch watch) {
    String error =
        String.format(
            Locale.ROOT,
            "its output is larger than %,d bytes, the limit that --max-result sets",
            maxResult);
    return watch.failed(Kind.FAILED_FOR_GOOD, exitCode, error, errorTail);
  }

  /** Returns the outcome of an attempt whose output could not be written or sent. */
  public AttemptOutcome notStored(IOException cause, String errorTail, Stopwatch watch) {
    AttemptFolder folder = streams.folder();
    String error =
        cause instanceof InterruptedIOException
            ? "stopped before its output was stored"
            : "its output cannot be stored in %s: %s"
                .formatted(folder == null ? TEMPORARY : folder.path(), DiskSpace.reason(cause));
    Kind kind = cause instanceof InterruptedIOException ? Kind.FAILED : Kind.HOST_FAILED;
    return watch.failed(kind, 1, error, errorTail);
  }

  static String streamName(long index, long token, String part) {
    return new AttemptId(index, token).name(LargeOutput.KIND, part);
  }

  BulkFile createFile(String stream, BooleanSupplier stopped) throws IOException {
    AttemptFolder folder = streams.folder();
    if (folder != null) {
      DiskSpace.insistUntil(stopped, folder.path(), () -> folder.create(LargeOutput.KIND));
      return new BulkFile(folder.file(stream), stopped);
    }
    return DiskSpace.insistUntil(
            stopped, TEMPORARY, () -> OwnPath.createTempFile(TEMPORARY, "gleaner-output-", ""))
        .openAndDelete(path -> new BulkFile(path, stopped));
  }

  /** Deletes the file that {@link #createFile} has made, if that has a name. */
  void deleteFile(String stream) throws IOException {
    AttemptFolder folder = streams.folder();
    if (folder != null) {
      folder.own().below(folder.file(stream)).deleteFile();
    }
  }

  private void send(String stream, FileChannel file, Assignment attempt, BooleanSupplier stopped)
      throws IOException {
    long size = file.size();
    sender().send(stream, file, stopped, stalled -> explainWait(stalled, attempt, size));
  }

  private synchronized StreamSender sender() {
    if (sender == null) {
      sender = new StreamSender(streams.ledger().get());
    }
    return sender;
  }

  private void explainWait(Duration stalled, Assignment attempt, long size) {
    long due = nextNoticeAt.get();
    long now = System.nanoTime();
    if (stalled.compareTo(NOTICE_DELAY) >= 0
        && now - due >= 0
        && nextNoticeAt.compareAndSet(due, now + NOTICE_INTERVAL_NANOS)) {
      notices.say(
          String.format(
              Locale.ROOT,
              "%s waits for a collector: its %,d bytes of output are too many to keep in Redis."
                  + " If no run is collecting, start 'gleaner results %s --follow'.",
              attempt.describe(),
              size,
              attempt.job()));
    }
  }
}
