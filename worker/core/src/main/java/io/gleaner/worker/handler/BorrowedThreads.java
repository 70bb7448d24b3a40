package io.gleaner.worker.handler;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Runs tasks on threads that outlive it, and terminates when its own tasks have ended. */
public final class BorrowedThreads extends AbstractExecutorService {
  private final Executor lender;
  private final CountDownLatch terminated = new CountDownLatch(1);
  private int running;
  private boolean isShutdown;

  public BorrowedThreads(Executor lender) {
    this.lender = lender;
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (isShutdown) {
      throw new RejectedExecutionException("the handler is closed");
    }
    lender.execute(() -> {
      try {
        task.run();
      } finally {
        ended();
      }
    });
    running++;
  }

  private synchronized void ended() {
    running--;
    if (isShutdown) {
      shutdown();
    }
  }

  @Override
  public synchronized void shutdown() {
    isShutdown = true;
    if (running == 0) {
      terminated.countDown();
    }
  }

  @Override
  public List<Runnable> shutdownNow() {
    throw new UnsupportedOperationException("only an attempt may interrupt its thread");
  }

  @Override
  public synchronized boolean isShutdown() {
    return isShutdown;
  }

  @Override
  public boolean isTerminated() {
    return terminated.getCount() == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return terminated.await(timeout, unit);
  }
}
