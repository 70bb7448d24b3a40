package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Serves one list after another with {@code gleaner worker --stay}. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StayingWorkerIT extends SeparateWorkers {
  private static final String WAITS = "retried or resumed";

  @Test
  void aWorkerOutlastsAnEndASuspensionAndADeletionAndIsStoppedWith75() {
    write("item.sh", "echo $1 >>ran; [ $1 != long ] || exec sleep 600");
    Process worker = start("gleaner worker --job j --stay -- sh item.sh", "worker");
    awaitLines("worker", WAITS, 1);
    succeed("gleaner fill --job j --update ::: a");
    awaitLines("worker", WAITS, 2);
    assertThat(exit(start("gleaner worker --job j -- sh item.sh", "late"))).isZero();
    assertThat(text("late")).contains("had already ended", "--stay");

    succeed("gleaner fill --job j --update ::: a long");
    awaitLines("ran", "long", 1);
    succeed("gleaner suspend j");
    awaitLines("worker", WAITS, 3);
    succeed("gleaner resume j");
    awaitLines("ran", "long", 2);
    assertThat(text("said")).contains("must be started again", "those with --stay continue");
    succeed("gleaner delete --force j");
    awaitLines("worker", WAITS, 4);

    worker.destroy();
    assertThat(exit(worker)).isEqualTo(75);
    assertThat(lines("ran")).containsExactly("a", "long", "long");
    assertThat(exit(start("gleaner worker --job j --stay --max-items 1 -- true", "said")))
        .isEqualTo(2);
  }

  @Test
  void aMisspeltHandlerIsRefusedAtOnceAndAFailingConstructorAllowsARestart() {
    compile(
        """
        public Task() { throw new IllegalStateException("no database"); }
        public Bytes handle(WorkContext context, Bytes item) { return item; }
        public void close() {}
        """);
    String line = "gleaner worker --job j --stay --handler-classpath classes --handler ";
    assertThat(exit(start(line + "Typo", "worker"))).isEqualTo(2);
    assertThat(exit(start("gleaner worker --job j --stay -- no-such {name}", "worker")))
        .isEqualTo(2);

    succeed("gleaner fill --job j ::: a");
    assertThat(exit(start(line + "Task", "worker"))).isOne();
  }

  @Test
  void aFillWhoseRetryEndsAtOnceDoesNotSayThatNothingRan() {
    String fill = "gleaner fill --job j --update --discard-results --max-attempts 1 ::: a";
    start("gleaner worker --job j --stay -- false", "worker");
    awaitLines("worker", WAITS, 1);
    succeed(fill);
    awaitLines("worker", WAITS, 2);
    assertThat(text("worker")).contains("run gleaner retry j.").doesNotContain("then a worker");

    succeed(fill);
    assertThat(text("said")).contains("retrying 1 failed item").doesNotContain("nothing ran");
  }

  @Test
  void eachJobGetsTheCodeAsItIsThenAndAFlushedLedgerEndsTheWorker() {
    String members =
        """
        public Bytes handle(WorkContext context, Bytes item) throws Exception {
          System.err.println("step %s");
          if (item.text().equals("long")) Thread.currentThread().join();
          return item;
        }
        public void close() { System.err.println("step close"); }
        """;
    compile(members.formatted("old"));
    Process worker =
        start("gleaner worker --job j --stay --handler Task --handler-classpath classes", "worker");
    awaitLines("worker", WAITS, 1);
    succeed("gleaner fill --job j ::: a");
    awaitLines("worker", WAITS, 2);

    compile(members.formatted("new"));
    succeed("gleaner fill --job j --update ::: a long");
    awaitLines("worker", "step new", 1);
    awaitLines("worker", "--new-command", 1);
    assertThat(redis.tell("FLUSHALL")).isEqualTo("+OK");

    assertThat(exit(worker)).isOne();
    assertThat(lines("worker"))
        .filteredOn(line -> line.startsWith("step"))
        .containsExactly("step old", "step close", "step new", "step close");
  }
}
