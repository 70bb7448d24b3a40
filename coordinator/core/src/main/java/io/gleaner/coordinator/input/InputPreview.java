package io.gleaner.coordinator.input;

import io.gleaner.jvm.DaemonThreads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A stream whose beginning can be looked at, for a limited time, without being consumed. */
public final class InputPreview extends ChunkedInput {
  private static final Duration FIRST_WAIT = Duration.ofSeconds(2);
  private static final Duration SILENCE = Duration.ofMillis(100);
  private static final int MAX_BYTES = 8 << 20;

  private final InputStream source;
  private final ChunkedInput in;

  /** The read that was in progress, or had failed, when the preview ended. */
  private @Nullable FutureTask<byte @Nullable []> unfinished;

  /** Wraps a stream, which is closed with this one. */
  public InputPreview(InputStream source) {
    this.source = source;
    this.in = ChunkedInput.of(source);
  }

  /**
   * Returns the bytes that arrive promptly. Call it at most once, before any read.
   *
   * @param isEnough says whether the bytes so far will do. Until they do, this waits for more.
   */
  public byte[] peek(Predicate<byte[]> isEnough) {
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    long deadline = System.nanoTime() + FIRST_WAIT.toNanos();
    boolean mayEnd = isEnough.test(seen.toByteArray());
    try {
      while (seen.size() < MAX_BYTES && (!mayEnd || System.nanoTime() - deadline < 0)) {
        FutureTask<byte @Nullable []> read = new FutureTask<>(in::readChunk);
        unfinished = read;
        DaemonThreads.start("input-preview", read);
        Duration patience = seen.size() == 0 ? FIRST_WAIT : SILENCE;
        byte[] chunk = mayEnd ? read.get(patience.toMillis(), TimeUnit.MILLISECONDS) : read.get();
        unfinished = null;
        if (chunk == null) {
          break;
        }
        seen.writeBytes(chunk);
        mayEnd = mayEnd || isEnough.test(seen.toByteArray());
      }
    } catch (TimeoutException | ExecutionException e) {
      // The first real read takes over the unfinished one, with its result or its error.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    unread(seen.toByteArray());
    return seen.toByteArray();
  }

  @Override
  byte @Nullable [] nextChunk() throws IOException {
    FutureTask<byte @Nullable []> read = unfinished;
    unfinished = null;
    try {
      return read == null ? in.readChunk() : read.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
