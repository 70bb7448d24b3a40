package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.util.List;

/** Programs that pass the large outputs of four items, one item at a time, into a pipe. */
final class LargeOutputs {
  private static final int ITEMS = 4;
  private static final double NANOS = 1e9;
  private static final double MEGA = 1e6;

  private final Site site;
  private final long bytesEach;

  LargeOutputs(Site site) {
    this.site = site;
    this.bytesEach = site.some(1_000_000_000);
  }

  List<Contender> all() {
    String print = "head -c " + bytesEach;
    String items = " /dev/zero".repeat(ITEMS);
    String gleaner = "env -u GLEANER_BROKER -u GLEANER_LEDGER \"$0\" run -p 1 -- ";
    String plain = "for i in%s; do %s $i | cat >output; sync output; cat output; rm output; done";
    return List.of(
        piped("Gleaner, run -p 1", "env", gleaner + print + " :::" + items),
        piped("write to a file, sync it and read it back", "sync", plain.formatted(items, print))
            .goal(Column.THROUGHPUT, Goal.Kind.RATIO_AT_LEAST, 0.7),
        piped(
            "parallel -j1, which does not sync",
            "parallel",
            "parallel -j1 --tmpdir . " + print + " :::" + items));
  }

  private Contender piped(String name, String program, String line) {
    long bytes = ITEMS * bytesEach;
    List<String> command =
        List.of("sh", "-c", "{ " + line + "; } | wc -c", site.gleaner().toString());
    return new Contender(
        name,
        InstalledPrograms.missing(program),
        () -> {
          long began = System.nanoTime();
          try (Running running = site.start("output", command)) {
            running.await();
            double seconds = (System.nanoTime() - began) / NANOS;
            if (running.output().lines().noneMatch(it -> it.strip().equals(Long.toString(bytes)))) {
              throw running.failed("it did not print " + bytes + " bytes");
            }
            return Sample.of(Column.THROUGHPUT, bytes / MEGA / seconds);
          }
        });
  }
}
