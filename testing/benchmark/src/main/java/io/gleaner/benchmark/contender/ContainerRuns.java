package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The workloads that start a container for each item, one for each engine. */
record ContainerRuns(Site site) {
  List<Workload> all() {
    return site.containerEngines().stream().map(this::workload).toList();
  }

  private Workload workload(String engine) {
    int items = site.size(200);
    boolean usesFile = engine.matches("apptainer|singularity");
    String image = usesFile ? "'" + site.sif() + "'" : "busybox";
    Script gleaner =
        script(
            items,
            "\"$GLEANER_PROGRAM\" run -p 2 --container-engine %s --container %s --"
                .formatted(engine, image));
    Script xargs =
        script(
            items,
            "xargs -P 2 -n 1 %s %s %s"
                .formatted(
                    engine, usesFile ? "exec --containall" : "run --rm --network host", image));
    Optional<String> missing = InstalledPrograms.missing(engine);
    return Workload.of(
        items,
        "× `echo` with " + engine,
        site.gleaners(missing, each -> gleaner.time(site, each)),
        site.peer("xargs", missing, xargs));
  }

  private static Script script(int items, String runner) {
    return new Script(
        "seq %s | %s echo".formatted(items, runner),
        Script.NO_INPUT,
        IntStream.rangeClosed(1, items).mapToObj(Integer::toString).toList());
  }
}
