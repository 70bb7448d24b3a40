package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import java.util.List;
import java.util.Optional;

/** The workload that passes the large outputs of four items, one item at a time, into a pipe. */
final class LargeOutputs {
  private static final int ITEMS = 4;
  private static final int BYTES_PER_MEGABYTE = 1_000_000;

  private final Site site;
  private final long bytesEach;

  LargeOutputs(Site site) {
    this.site = site;
    this.bytesEach = site.size(1_000_000_000);
  }

  Workload workload() {
    String print = "head -c " + bytesEach;
    String items = " /dev/zero".repeat(ITEMS);
    Script gleaner = piped("\"$GLEANER_PROGRAM\" run -p 1 -- " + print + " :::" + items);
    Script plain =
        piped(
            "for i in%s; do %s $i >output; sync output; cat output; rm output; done"
                .formatted(items, print));
    Script parallel = piped("parallel -j1 --tmpdir . " + print + " :::" + items);
    return Workload.of(
        ITEMS,
        "× " + bytesEach / BYTES_PER_MEGABYTE + " MB",
        site.gleaners(Optional.empty(), each -> gleaner.time(site, each)),
        site.peer("a shell loop that writes, syncs and reads a file", Optional.empty(), plain),
        site.peer(
            "GNU parallel, which does not sync", InstalledPrograms.missing("parallel"), parallel));
  }

  private Script piped(String line) {
    List<String> byteCount = List.of(Long.toString(ITEMS * bytesEach));
    return new Script("{ " + line + "; } | wc -c", Script.NO_INPUT, byteCount);
  }
}
