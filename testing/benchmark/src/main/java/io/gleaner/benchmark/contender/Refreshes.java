package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** The workload that brings the copies of many files up to date after one file has changed. */
final class Refreshes {
  private static final String INPUTS = "in";
  private static final String PEER_OUTPUTS = "out";
  private static final String MAKEFILE =
      """
      all: $(addprefix out/,$(shell cat items))
      out/%: in/%
      \t@cp $< $@
      """;
  private static final String SNAKEFILE =
      """
      rule all:
          input: expand("out/{item}", item=open("items").read().split())
      rule copy:
          input: "in/{item}"
          output: "out/{item}"
          shell: "cp {input} {output}"
      """;

  private final Site site;
  private final Path folder;
  private final List<String> items;
  private final Set<Checkout> prepared = new HashSet<>();

  Refreshes(Site site) {
    this.site = site;
    this.folder = site.refreshFolder().resolve("refresh-" + site.refreshItems());
    this.items = IntStream.range(0, site.refreshItems()).mapToObj(Integer::toString).toList();
  }

  /** Returns the versions of the peers that are installed. */
  static Optional<String> versions() {
    List<String> versions = new ArrayList<>();
    if (InstalledPrograms.missing("make").isEmpty()) {
      InstalledPrograms.output(List.of("make", "--version"))
          .lines()
          .limit(1)
          .forEach(versions::add);
    }
    if (InstalledPrograms.missing("snakemake").isEmpty()) {
      versions.add("Snakemake " + InstalledPrograms.output(List.of("snakemake", "--version")));
    }
    return versions.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", versions));
  }

  Workload workload() {
    Script make = script("exec make -r -j2");
    // A run that was stopped at its time limit leaves a lock in Snakemake's folder.
    Script snakemake = script("rm -rf .snakemake && exec snakemake --cores 2");
    return Workload.of(
        items.size(),
        "files, one of which has changed",
        site.gleaners(Optional.empty(), this::timeGleaner),
        new Contender(
            "`make -r`",
            InstalledPrograms.missing("make"),
            () -> timeChange(PEER_OUTPUTS, () -> make.time(site, site.current()))),
        new Contender(
            "Snakemake",
            InstalledPrograms.missing("snakemake"),
            () ->
                timeChange(
                    PEER_OUTPUTS,
                    () -> snakemake.timeUpTo(site.snakemakeLimit(), site, site.current())),
            /* once= */ true));
  }

  private Timing timeGleaner(Checkout checkout) throws IOException, InterruptedException {
    String job = checkout.equals(site.current()) ? "current" : "other";
    Script refresh =
        script(
            ("XDG_STATE_HOME=$PWD/state exec \"$GLEANER_PROGRAM\" run -p 2 --job %s --refresh"
                    + " -a items --when-newer 'in/{}' --output '%s/{}' -- cp 'in/{}' '{output}'")
                .formatted(job, job));
    if (prepared.add(checkout)) {
      createFiles();
      try (Running first = site.start(checkout, refresh.line(), refresh.input())) {
        first.await();
      }
    }
    return timeChange(job, () -> refresh.time(site, checkout));
  }

  /** Changes one input and times a run. Throws unless the run has copied that file and no other. */
  private Timing timeChange(String outputFolder, Run run) throws IOException, InterruptedException {
    createFiles();
    String changed = items.get(items.size() / 2);
    Path outputs = folder.resolve(outputFolder);
    List<Long> before = modificationTimes(outputs);
    Path input = folder.resolve(INPUTS).resolve(changed);
    Files.writeString(input, UUID.randomUUID().toString());

    Timing timing = run.time();

    List<Long> after = modificationTimes(outputs);
    long written =
        IntStream.range(0, items.size()).filter(i -> !before.get(i).equals(after.get(i))).count();
    if (!timing.stopped()
        && (written != 1 || Files.mismatch(input, outputs.resolve(changed)) >= 0)) {
      throw new IllegalStateException(
          "it should have copied only the changed file, and wrote " + written + " outputs");
    }
    return timing;
  }

  /** A missing output, which a stopped peer may leave, has the time 0. */
  private List<Long> modificationTimes(Path outputs) {
    return items.stream().map(item -> outputs.resolve(item).toFile().lastModified()).toList();
  }

  /** Creates the inputs, the peers' outputs and finally the list, unless the list exists. */
  private void createFiles() throws IOException {
    Path list = folder.resolve("items");
    if (Files.exists(list)) {
      return;
    }
    for (String name : List.of(INPUTS, PEER_OUTPUTS)) {
      Path files = Files.createDirectories(folder.resolve(name));
      for (String item : items) {
        Files.writeString(files.resolve(item), "");
      }
    }
    Files.writeString(folder.resolve("Makefile"), MAKEFILE);
    Files.writeString(folder.resolve("Snakefile"), SNAKEFILE);
    Files.write(list, items);
  }

  /** Returns a script that runs in the folder of the files and prints nothing. */
  private Script script(String line) {
    String quoted = "'" + folder.toString().replace("'", "'\\''") + "'";
    return new Script("{ cd " + quoted + " && " + line + "; }", Script.NO_INPUT, List.of());
  }

  private interface Run {
    Timing time() throws IOException, InterruptedException;
  }
}
