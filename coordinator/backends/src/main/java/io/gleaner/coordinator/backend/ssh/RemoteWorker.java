package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.Channel;
import io.gleaner.agent.WorkerProtocol;
import io.gleaner.agent.WorkerProtocol.Report;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.failure.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A worker that an agent runs. Its end is noticed by the thread that reads its {@link #output}. */
final class RemoteWorker implements StartedWorker {
  private final Channel channel;
  private final Path log;
  private final CompletableFuture<String> connectionEnd;
  private final LongConsumer received;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile int exitCode = ExitCode.ERROR.code();
  private volatile @Nullable String lostBecause;

  /**
   * Creates the near end of a worker that the agent has been asked for.
   *
   * @param log receives the worker's standard output
   * @param connectionEnd gives the reason once the whole connection has ended
   * @param received is told the number of each report
   */
  RemoteWorker(
      Channel channel, Path log, CompletableFuture<String> connectionEnd, LongConsumer received) {
    this.channel = channel;
    this.log = log;
    this.connectionEnd = connectionEnd;
    this.received = received;
  }

  @Override
  public InputStream output() {
    return new InputStream() {
      private InputStream piece = InputStream.nullInputStream();

      @Override
      public int read() throws IOException {
        return fill() ? piece.read() : -1;
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        return fill() ? piece.read(buffer, offset, length) : -1;
      }

      private boolean fill() throws IOException {
        while (piece.available() == 0 && ended.getCount() > 0) {
          piece = nextPiece();
        }
        return piece.available() > 0;
      }
    };
  }

  /** Handles the agent's next report, and returns the part of standard error that it has. */
  private InputStream nextPiece() {
    try {
      Report report = Report.read(new DataInputStream(channel));
      received.accept(report.number());
      switch (report.type()) {
        case WorkerProtocol.ERROR -> {
          return new ByteArrayInputStream(report.content().array());
        }
        case WorkerProtocol.OUTPUT -> appendToLog(report.content().array());
        default -> exited(report.content().text());
      }
    } catch (EOFException e) {
      lost("its agent is ending");
    } catch (IOException e) {
      lost(connectionEnd.join());
    }
    return InputStream.nullInputStream();
  }

  private void exited(String code) {
    channel.close();
    if (code.isEmpty()) {
      lost("some of its commands could not be killed");
    } else {
      exitCode = Integer.parseInt(code);
      ended.countDown();
    }
  }

  private void lost(String reason) {
    lostBecause = reason;
    ended.countDown();
  }

  private void appendToLog(byte[] bytes) {
    try {
      Files.write(log, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      // A full disk must not block the worker.
    }
  }

  @Override
  public int waitFor() throws InterruptedException {
    ended.await();
    return exitCode;
  }

  @Override
  public Optional<String> lostContact() {
    return Optional.ofNullable(lostBecause);
  }

  @Override
  public void stop() {
    channel.writeNow(new byte[] {WorkerProtocol.STOP});
  }

  @Override
  public void kill() {
    channel.writeNow(new byte[] {WorkerProtocol.KILL});
  }
}
