package io.gleaner.faults.replicas;

import io.gleaner.api.Gleaner;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A replica that serves the Jobs of a pattern, and prints their ends. An item takes 2 ms until a
 * line arrives on the standard input, and no time after that.
 */
public final class ExportService {
  /** The argument that makes the replica stay inside {@code onEnd} until that line arrives. */
  static final String HANGS = "hangs";

  private ExportService() {}

  /** Takes the pattern, and optionally {@link #HANGS}. */
  public static void main(String[] args) throws IOException {
    CountDownLatch hurry = new CountDownLatch(1);
    Gleaner.connect()
        .worker(args[0])
        .concurrency(4)
        .handler((context, item) -> {
          hurry.await(2, TimeUnit.MILLISECONDS);
          return Bytes.EMPTY;
        })
        .onEnd(end -> {
          System.out.printf("onEnd %s %s %s%n", end.name(), end.state(), end.succeeded());
          if (List.of(args).contains(HANGS)) {
            hurry.await();
          }
        })
        .start();
    System.out.println("started");
    System.in.read();
    hurry.countDown();
  }
}
