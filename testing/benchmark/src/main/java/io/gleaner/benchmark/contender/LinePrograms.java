package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.CpuTime;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.ProcStat;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Programs that work off the lines of their standard input on one machine, without servers. All of
 * their time counts, from start to end.
 */
final class LinePrograms {
  private static final double NANOS = 1e9;
  private static final double MILLIS = 1e3;

  private final Site site;

  LinePrograms(Site site) {
    this.site = site;
  }

  /** A command for each line. */
  List<Contender> commands() {
    return List.of(
        program("xargs -P2 -n1 true", 30_000).times(0.97),
        program("parallel -j2 true", 2_000).times(4));
  }

  /** A Python program that is started for many lines. */
  List<Contender> batches() throws IOException {
    String python = "python3 " + site.resource("echo.py").getFileName();
    return List.of(
        program("parallel -j2 --pipe " + python, 1_000_000),
        program("parallel -j2 -N1000 " + python + " --arguments", 200_000),
        program("xargs -P2 -n1000 " + python + " --arguments", 400_000),
        program(python + " --pool", 1_000_000));
  }

  /** A command for each of a few lines. */
  List<Contender> runs() {
    List<Contender> all = new ArrayList<>();
    String alone = "env -u GLEANER_BROKER -u GLEANER_LEDGER ";
    all.add(
        run("Gleaner, run -p 2", alone + site.gleaner() + " run -p 2 -- echo")
            .goal(Column.RUN, Goal.Kind.AT_MOST, 1_000)
            .goal(Column.RUN_CPU, Goal.Kind.AT_MOST, 1_500));
    all.add(
        run("the same with servers of one's own", "env " + site.gleaner() + " run -p 2 -- echo")
            .goal(Column.RUN, Goal.Kind.AT_MOST, 800));
    site.before()
        .map(before -> alone + before + " run -p 2 -- echo")
        .map(line -> run("Gleaner " + site.commitBefore() + ", run -p 2", line))
        .ifPresent(all::add);
    all.add(run("parallel -j2", "parallel -j2 echo"));
    all.add(run("xargs -P2 -n1", "xargs -P2 -n1 echo"));
    return all;
  }

  private Contender run(String name, String line) {
    return program(
        name,
        line,
        10,
        (seconds, cpu) ->
            Sample.of(Column.RUN, seconds * MILLIS).and(Column.RUN_CPU, cpu * MILLIS));
  }

  private Contender program(String line, int full) {
    int items = site.some(full);
    return program(
        line, line, items, (seconds, cpu) -> Sample.of(items, seconds, new CpuTime(0, 0, cpu)));
  }

  private Contender program(
      String title, String line, int items, BiFunction<Double, Double, Sample> figures) {
    List<String> command = List.of(line.replace("python3", site.python()).split(" ", -1));
    String name = line.substring(0, line.indexOf(' '));
    return new Contender(
        title,
        InstalledPrograms.missing(name),
        () -> {
          // Its time can only be had from this process' ended children once it has ended itself.
          long self = ProcessHandle.current().pid();
          double before = ProcStat.endedChildrenSeconds(self);
          long began = System.nanoTime();
          try (Running program = site.start(name, command, Map.of(), site.lines(items))) {
            program.await();
          }
          double seconds = (System.nanoTime() - began) / NANOS;
          double cpu = ProcStat.endedChildrenSeconds(self) - before;
          return figures.apply(seconds, cpu);
        });
  }
}
