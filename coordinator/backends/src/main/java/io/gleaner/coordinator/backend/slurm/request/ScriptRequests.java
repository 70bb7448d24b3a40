package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.command.Code;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting;
import io.gleaner.shell.ShellScript;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Translates the {@code #SBATCH} lines of a script that is a Job's command, which Slurm never sees,
 * into the options that the run still lacks.
 *
 * @param given the run's own options for {@code sbatch}
 * @param submits false if the run uses the nodes of the job that it is in
 * @param hasParallelism whether the user has said how many items run at once
 */
public record ScriptRequests(
    HandlerSettings handler,
    SbatchOptions given,
    boolean submits,
    boolean hasParallelism,
    Naming naming) {
  /** The options that only name a job, log it or report on it, or whose work Gleaner does. */
  private static final Set<String> NOT_NEEDED =
      Set.of(
          "array",
          "comment",
          "error",
          "job-name",
          "mail-type",
          "mail-user",
          "no-requeue",
          "open-mode",
          "output",
          "parsable",
          "quiet",
          "requeue",
          "test-only",
          "verbose",
          "wait",
          "wrap");

  /** The options that describe one task of an array, and so one item instead of an allocation. */
  private static final Set<String> PER_ITEM =
      Set.of(
          "chdir",
          "clusters",
          "cpus-per-gpu",
          "cpus-per-task",
          "gpus",
          "gpus-per-node",
          "gpus-per-task",
          "gres",
          "mem",
          "mem-per-cpu",
          "mem-per-gpu",
          "nodes",
          "ntasks",
          "ntasks-per-node",
          "signal");

  /** Returns the advice for a script, unless the run's options cover all that it asks for. */
  public Optional<String> adviceOn(Code script) {
    SbatchOptions asked = SbatchOptions.ofDirectives(script.directives());
    List<String> options = new ArrayList<>(itemOptions(asked));
    List<String> forSbatch = submits ? sbatchOptions(asked) : List.of();
    if (!forSbatch.isEmpty()) {
      options.add(slurmOption(forSbatch));
    }
    List<String> sentences = new ArrayList<>();
    if (!options.isEmpty()) {
      sentences.add(
          "To get what they ask for, add: " + String.join(isJava() ? ", " : " ", options));
    }
    if (asked.value("nodes").filter(nodes -> !nodes.matches("1(-.*)?")).isPresent()) {
      sentences.add(0, "An item runs on one node, whatever --nodes says.");
    }
    if (submits && asked.has("clusters") && !given.has("clusters")) {
      sentences.add(0, "To use another cluster, set SLURM_CLUSTERS.");
    }
    return sentences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the #SBATCH lines of %s have no effect. %s"
                .formatted(script.name(), String.join(" ", sentences)));
  }

  /**
   * Returns a warning if the allocations have GPUs that no item asks for.
   *
   * @param runsSeveral whether an allocation may run more than one item at once
   */
  public Optional<String> adviceOnGpus(boolean surroundingJobHasGpus, boolean runsSeveral) {
    boolean chosenByUser =
        handler.setup().variables().stream()
            .anyMatch(it -> it.matches("(?s)\\w+_VISIBLE_DEVICES=.*"));
    boolean containerLacksThem =
        handler.usesContainer()
            && handler.get(JobSettings.CONTAINER_ARG).stream()
                .noneMatch(it -> it.matches("(?s)--(nv|rocm|gpus|device|runtime).*"));
    if (handler.resources().usesGpus()
        || (given.gpus() == 0 && !surroundingJobHasGpus)
        || !(containerLacksThem || (runsSeveral && !chosenByUser))) {
      return Optional.empty();
    }
    return Optional.of(
        "the GPUs belong to a whole allocation, so %s. To give each item one, add %s. A fraction such as 0.25 lets items share a GPU."
            .formatted(
                containerLacksThem
                    ? "the containers get none"
                    : "all its items use the same ones at once",
                option(JobSettings.ITEM_GPUS, "1", "1")));
  }

  private List<String> itemOptions(SbatchOptions asked) {
    List<String> options = new ArrayList<>();
    ItemResources stated = handler.resources();
    int gpus = asked.gpus();
    long tasks = Math.max(1, asked.count("ntasks-per-node", "ntasks"));
    long cpus =
        Math.max(
            tasks * Math.max(1, asked.count("cpus-per-task")),
            (long) gpus * asked.count("cpus-per-gpu"));
    if (cpus > 1 && stated.cpus() == 0 && !stated.varies(ItemResources.Resource.CPUS)) {
      options.add(option(JobSettings.ITEM_CPUS, Long.toString(cpus), Long.toString(cpus)));
    }
    long memory =
        Math.max(
            mebibytes(asked, "mem"),
            Math.max(
                cpus * mebibytes(asked, "mem-per-cpu"), gpus * mebibytes(asked, "mem-per-gpu")));
    if (memory > 0 && stated.memoryBytes() == 0 && !stated.varies(ItemResources.Resource.MEMORY)) {
      String size = memory % 1024 == 0 ? memory / 1024 + "G" : memory + "M";
      options.add(option(JobSettings.ITEM_MEMORY, size, memory + "L << 20"));
    }
    if (gpus > 0 && !stated.usesGpus()) {
      options.add(option(JobSettings.ITEM_GPUS, Integer.toString(gpus), Integer.toString(gpus)));
    }
    asked
        .value("chdir")
        .filter(folder -> handler.style().workdir() == null && !folder.matches("\\./?"))
        .ifPresent(folder -> options.add(option(JobSettings.WORKDIR, folder, quoted(folder))));
    asked
        .value("signal")
        .filter(signal -> handler.warnSignal() == null)
        .ifPresent(signal -> options.add(warnSignal(signal)));
    asked
        .value("array")
        .filter(array -> !hasParallelism && array.matches(".*%[0-9]+"))
        .map(array -> array.substring(array.indexOf('%') + 1))
        .ifPresent(limit -> options.add((isJava() ? "parallelism(%s)" : "-p %s").formatted(limit)));
    return options;
  }

  private List<String> sbatchOptions(SbatchOptions asked) {
    // Only Slurm can choose a type of GPU, or grant another generic resource.
    boolean isPlainGres = asked.value("gres").orElse("").matches("none|gpu(:[0-9]+)?");
    return asked.words(name -> {
      if (name.equals("gres")) {
        return !isPlainGres && !given.has("gres") && given.gpus() == 0;
      }
      if (name.matches("gpus(-per-node|-per-task)?")) {
        return asked.value(name).orElse("").contains(":") && given.gpus() == 0;
      }
      return !NOT_NEEDED.contains(name) && !PER_ITEM.contains(name) && !given.has(name);
    });
  }

  /** Translates a value such as {@code B:USR1@120}. Slurm's default is 60 seconds. */
  private String warnSignal(String value) {
    String[] parts = value.substring(value.indexOf(':') + 1).split("@", 2);
    String seconds = parts.length == 2 ? parts[1] : "60";
    return option(
        JobSettings.WARN_SIGNAL,
        parts[0] + "@" + seconds + "s",
        "%s, Duration.ofSeconds(%s)".formatted(quoted(parts[0]), seconds));
  }

  private static long mebibytes(SbatchOptions asked, String name) {
    double amount = Resources.mebibytes(asked.value(name).orElse(""));
    return Double.isFinite(amount) ? (long) Math.ceil(amount) : 0;
  }

  private String slurmOption(List<String> words) {
    if (isJava()) {
      return words.stream()
          .map(ScriptRequests::quoted)
          .collect(Collectors.joining(", ", "SlurmWorkers.of(", ")"));
    }
    // The option's value is split by a shell's rules once more.
    return "--slurm "
        + shellWord(words.stream().map(ScriptRequests::shellWord).collect(Collectors.joining(" ")));
  }

  private String option(Setting<?> setting, String word, String javaArguments) {
    return isJava()
        ? setting.method() + "(" + javaArguments + ")"
        : setting.flag() + " " + ShellScript.quote(word);
  }

  private static String shellWord(String word) {
    return word.matches("[\\w=:,./-]+") ? word : ShellScript.quote(word);
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private boolean isJava() {
    return naming == Naming.METHOD;
  }
}
