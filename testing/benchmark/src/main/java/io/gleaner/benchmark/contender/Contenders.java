package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Measure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Who takes part. */
public final class Contenders {
  /** From so many items on their cost is to be constant. */
  private static final int MANY = 1_000_000;

  /** More than these run once. */
  private static final int REPEATABLE = 10_000_000;

  private static final int TENFOLD = 10;

  private Contenders() {}

  /** The contenders of a race; the first is Gleaner, which the others are compared with. */
  public static List<Contender> of(Measure measure, Site site) throws IOException {
    Queues queues = new Queues(site);
    GleanerRates rates = new GleanerRates(site);
    GleanerTimes times = new GleanerTimes(site);
    PlainJvms plain = new PlainJvms(site);
    return switch (measure) {
      case WHOLE -> new WholeRuns(site).all();
      case FILL -> List.of(rates.fill(), queues.perfTestFill().times(12), queues.bullMqFill());
      case DRAIN ->
          List.of(
              rates.drain(),
              queues.perfTestDrain().times(3),
              queues.celery().times(130),
              queues.bullMqDrain().times(25),
              queues.fineTutorial().times(300));
      case RESULTS ->
          List.of(
              rates.collect().goal(Column.RATE, Goal.Kind.AT_LEAST, 500_000),
              rates.run(),
              rates.run("--keep-order", "--joblog", "run.joblog"));
      case COMMANDS -> {
        List<Contender> all = new ArrayList<>(List.of(rates.commands()));
        all.addAll(new LinePrograms(site).commands());
        all.add(queues.amqpConsume().times(1.5));
        yield all;
      }
      case RUN -> new LinePrograms(site).runs();
      case OUTPUT -> new LargeOutputs(site).all();
      case SSH -> new SshRuns(site).all();
      case STREAM -> {
        List<Contender> all = new ArrayList<>(List.of(rates.streamAhead(), rates.stream()));
        Optional<Path> other = site.before();
        if (other.isPresent()) {
          all.add(rates.streamBefore(other.get()));
        }
        all.add(rates.startedPerItem().times(20));
        all.addAll(new LinePrograms(site).batches());
        yield all;
      }
      case SYNC -> List.of(rates.synced("everysec"), rates.synced("always").times(0.9));
      case COARSE -> List.of(times.coarse(), times.coarseWithOneSlow());
      case END -> List.of(times.end(4, 150), times.end(16, 500));
      case START -> List.of(times.start(), plain.start());
      case IDLE -> List.of(times.idle(), plain.idle());
      case LENGTHS ->
          List.of(
              // Whoever takes less than a millisecond needs a processor for it.
              rates.lasting("0.001", 1, 3_000_000),
              rates.lasting("0.1", 1, 100_000),
              rates.lasting("1", 8, 60_000),
              // A chunk of these takes longer than a chunk may.
              rates.lasting("3", 8, 60_000),
              rates.lasting("10", 8, 8_000),
              rates.lasting("100", 32, 3_000),
              rates.lasting("1000", 32, 320),
              rates.lasting("10000", 32, 128));
      case ITEMS -> items(new GleanerSizes(site), site.largest());
      case WORKERS -> workers(new GleanerSizes(site), site.quick() ? 100 : 1_000);
    };
  }

  /** Returns what the report should say about a measure's programs or hosts, if anything. */
  public static Optional<String> note(Measure measure, Site site) throws IOException {
    return switch (measure) {
      case WHOLE -> new WholeRuns(site).pythonVersions();
      case SSH -> site.sshNote();
      default -> Optional.empty();
    };
  }

  /** From 10^6 on, or from the largest that is wanted; then smaller ones. */
  private static List<Contender> items(GleanerSizes sizes, int largest) {
    int first = Math.min(MANY, largest);
    List<Contender> all = new ArrayList<>(List.of(sizes.items(first)));
    for (long items = first * 10L; items <= largest; items *= TENFOLD) {
      Contender more =
          sizes
              .items((int) items)
              .goal(Column.CPU, Goal.Kind.RATIO_WITHIN, 0.15)
              .goal(Column.LEDGER, Goal.Kind.AT_MOST, 1);
      all.add(items > REPEATABLE ? more.once() : more);
    }
    for (int items = first / TENFOLD; items >= 1_000; items /= TENFOLD) {
      all.add(sizes.items(items));
    }
    return all;
  }

  private static List<Contender> workers(GleanerSizes sizes, int most) {
    return List.of(
        sizes.workers(4),
        sizes.workers(64).goal(Column.SERVERS, Goal.Kind.RATIO_WITHIN, 0.25),
        sizes.workers(most).goal(Column.SERVERS, Goal.Kind.RATIO_WITHIN, 0.25));
  }
}
