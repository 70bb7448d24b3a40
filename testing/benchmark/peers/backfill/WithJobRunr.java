import static org.jobrunr.server.BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.jobs.lambdas.JobRequest;
import org.jobrunr.jobs.lambdas.JobRequestHandler;
import org.jobrunr.jobs.states.StateName;
import org.jobrunr.storage.StorageProvider;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;

/** The backfill with one job of JobRunr for each item. */
public final class WithJobRunr {
  /** The shortest interval that JobRunr allows. */
  private static final int POLL_SECONDS = 5;

  private static final Semaphore UPDATED = new Semaphore(0);

  private WithJobRunr() {}

  /** The job of one item. */
  public record Update(String item) implements JobRequest {
    @Override
    public Class<Updater> getJobRequestHandler() {
      return Updater.class;
    }
  }

  /** Runs a job. */
  public static final class Updater implements JobRequestHandler<Update> {
    @Override
    public void run(Update request) {
      Users.update(request.item());
      UPDATED.release();
    }
  }

  /** Enqueues all items, runs them, and exits once their success is stored. */
  public static void main(String[] arguments) throws Exception {
    List<String> items = Users.items();
    StorageProvider storage = SqlStorageProviderFactory.using(Users.pool(Users.OWN_CONNECTIONS));
    JobRunr.configure()
        .useStorageProvider(storage)
        .useBackgroundJobServer(
            usingStandardBackgroundJobServerConfiguration()
                .andWorkerCount(Users.THREADS)
                .andPollIntervalInSeconds(POLL_SECONDS),
            /* startBackgroundJobServer= */ false)
        .initialize()
        .getJobRequestScheduler()
        .enqueue(items.stream().map(Update::new));
    // A server that found no job at its start would wait for its next poll.
    JobRunr.getBackgroundJobServer().start();
    UPDATED.acquire(items.size());
    while (storage.countJobs(StateName.PROCESSING) > 0) {
      Thread.sleep(10);
    }
    System.exit(0);
  }
}
