import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The backfill on a plain thread pool, which records no progress. */
public final class WithThreadPool {
  private WithThreadPool() {}

  /** Runs all items. */
  public static void main(String[] arguments) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(Users.THREADS);
    for (String item : Users.items()) {
      pool.execute(() -> Users.update(item));
    }
    pool.shutdown();
    System.exit(pool.awaitTermination(1, TimeUnit.HOURS) ? 0 : 1);
  }
}
