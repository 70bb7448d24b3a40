package io.gleaner.faults.replicas;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A replica that serves the backfills of a table, and submits one at each start. It records in the
 * database each list that it reads, each item that it runs, and each end.
 */
public final class BackfillService {
  static final String JOB = "backfill-accounts";

  /** The argument that makes the replica wait for a line of input halfway through its list. */
  static final String HESITATES = "hesitates";

  private final Database database = new Database(System.getenv("DATABASE_URL"));
  private final String name;
  private final boolean hesitates;

  private BackfillService(String name, boolean hesitates) {
    this.name = name;
    this.hesitates = hesitates;
  }

  /** Takes the replica's name, and optionally {@link #HESITATES}. */
  public static void main(String[] args) {
    for (String property : List.of("user.home", "user.dir", "java.io.tmpdir")) {
      if (Files.isWritable(Path.of(System.getProperty(property)))) {
        throw new IllegalStateException("The folder of " + property + " is writable.");
      }
    }
    new BackfillService(args[0], List.of(args).contains(HESITATES)).start();
  }

  private void start() {
    GleanerClient gleaner = Gleaner.connect();
    Runtime.getRuntime().addShutdownHook(new Thread(gleaner::close));
    gleaner
        .worker("backfill-*")
        .concurrency(4)
        .drain(Duration.ofSeconds(5))
        .handler((context, item) -> backfill(item.text()))
        .onEnd(end ->
            database.run(
                "insert into ends values (?, ?, ?)",
                end.name(),
                end.state().name(),
                end.succeeded()))
        .start();
    Job job = gleaner.job(JOB).items(this::list).submit();
    System.out.println(job.created() ? "submit: created" : "submit: found");
  }

  /** Reads the ids. Each item also names its list, which shows whether lists have been mixed. */
  private Stream<String> list() {
    String list = UUID.randomUUID().toString();
    List<String> ids =
        database.run("insert into listed select ?, id from accounts returning id", list);
    return IntStream.range(0, ids.size())
        .mapToObj(index -> {
          if (hesitates && index == ids.size() / 2) {
            hesitate();
          }
          return list + " " + ids.get(index);
        });
  }

  private static void hesitate() {
    System.out.println("halfway");
    try {
      System.in.read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Bytes backfill(String item) {
    String[] words = item.split(" ", 2);
    long id = Long.parseLong(words[1]);
    database.run(
        """
        select pg_sleep(seconds) from pace;
        update accounts set filled = true where id = ?;
        insert into runs values (?, ?, ?)\
        """,
        id,
        words[0],
        id,
        name);
    return Bytes.EMPTY;
  }
}
