import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/** The backfill with one task of db-scheduler for each item. */
public final class WithDbScheduler {
  private static final int BATCH = 1_000;

  private WithDbScheduler() {}

  /** Schedules and runs all items, and exits once their tasks are deleted. */
  public static void main(String[] arguments) throws Exception {
    Users.execute(
        """
        create table scheduled_tasks (
          task_name text, task_instance text, primary key (task_name, task_instance),
          task_data bytea, priority smallint, version bigint not null,
          picked boolean not null, picked_by text, consecutive_failures int,
          execution_time timestamptz not null, last_heartbeat timestamptz,
          last_success timestamptz, last_failure timestamptz);
        create index on scheduled_tasks (execution_time);
        create index on scheduled_tasks (last_heartbeat)
        """);
    Semaphore updated = new Semaphore(0);
    OneTimeTask<String> task =
        Tasks.oneTime("backfill", String.class)
            .execute(
                (instance, context) -> {
                  Users.update(instance.getData());
                  updated.release();
                });
    Scheduler scheduler =
        Scheduler.create(Users.pool(Users.OWN_CONNECTIONS), task)
            .threads(Users.THREADS)
            .pollUsingLockAndFetch(1.0, 4.0)
            .pollingInterval(Duration.ofMillis(100))
            .build();
    scheduler.start();

    List<String> items = Users.items();
    for (int from = 0; from < items.size(); from += BATCH) {
      List<TaskInstance<?>> batch = new ArrayList<>();
      for (int index = from; index < Math.min(items.size(), from + BATCH); index++) {
        batch.add(task.instance(String.valueOf(index), items.get(index)));
      }
      scheduler.scheduleBatch(batch, Instant.now());
    }
    updated.acquire(items.size());
    while (Users.number("select count(*) from scheduled_tasks") > 0) {
      Thread.sleep(10);
    }
    System.exit(0);
  }
}
