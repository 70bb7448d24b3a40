package io.gleaner.worker.handler.exec;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.TextTemplate;
import io.gleaner.resources.GpuDevices;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.resources.MemorySize;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.memory.WatchedAllocation;
import io.gleaner.worker.handler.posix.Environment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The environment variables that come from --env and from an item's resources. */
public final class ItemVariables {
  /** Sets no variables. */
  static final ItemVariables NONE =
      new ItemVariables(
          Map.of(),
          List.of(),
          0,
          0,
          /* setsArrayIndex= */ false,
          /* needsArrayIndex= */ false,
          Set.of());

  /** The attempt's CPUs, as a whole number of threads. */
  static final String CPUS = "GLEANER_CPUS";

  /** The attempt's memory limit in whole mebibytes. */
  static final String MEMORY = "GLEANER_MEMORY_MB";

  /** Job scripts take their number of threads from this variable. */
  private static final String SLURM_CPUS = "SLURM_CPUS_PER_TASK";

  private static final String OPEN_MP = "OMP_NUM_THREADS";

  /** The variables that set the number of threads in common numerical libraries. */
  private static final List<String> THREAD_VARIABLES =
      List.of(
          OPEN_MP,
          "OPENBLAS_NUM_THREADS",
          "MKL_NUM_THREADS",
          "BLIS_NUM_THREADS",
          "VECLIB_MAXIMUM_THREADS",
          "NUMEXPR_NUM_THREADS",
          "NUMBA_NUM_THREADS",
          "RAYON_NUM_THREADS");

  private final Map<String, Function<ReplacementValues, Bytes>> values;

  /** The thread variables that the user has left to Gleaner. */
  private final List<String> threadVariables;

  /** The threads of an item whose CPUs are not stated. */
  private final int defaultThreads;

  /** Such an item's part of its Slurm allocation's CPUs, or 0 to leave Slurm's variable alone. */
  private final int slurmCpus;

  private final boolean setsArrayIndex;
  private final boolean needsArrayIndex;

  /** The inherited variables that these replace. */
  private final Set<String> replaced;

  private ItemVariables(
      Map<String, Function<ReplacementValues, Bytes>> values,
      List<String> threadVariables,
      int defaultThreads,
      int slurmCpus,
      boolean setsArrayIndex,
      boolean needsArrayIndex,
      Set<String> replaced) {
    this.setsArrayIndex = setsArrayIndex;
    this.needsArrayIndex = needsArrayIndex;
    this.slurmCpus = slurmCpus;
    this.threadVariables = threadVariables;
    this.defaultThreads = defaultThreads;
    this.values = values;
    this.replaced = replaced;
  }

  /** Returns the variables for a handler of a worker that has this environment. */
  static ItemVariables of(HandlerSettings settings, Map<String, String> env) {
    Map<String, Function<ReplacementValues, Bytes>> values = new LinkedHashMap<>();
    for (String variable : settings.setup().variables()) {
      String[] parts = variable.split("=", 2);
      values.put(parts[0], template(parts[1], settings));
    }
    ItemResources resources = settings.resources();
    boolean limitsThreads =
        resources.cpus() > 0 || resources.varies(Resource.CPUS) || settings.isPython();
    List<String> unset =
        THREAD_VARIABLES.stream()
            .filter(name -> !values.containsKey(name) && !env.containsKey(name))
            .toList();
    // The libraries fall back on OMP_NUM_THREADS, so their own variables would override the user's.
    List<String> threadVariables = limitsThreads && unset.contains(OPEN_MP) ? unset : List.of();
    int defaultThreads = Runtime.getRuntime().availableProcessors() / settings.concurrency();
    Set<String> replaced = new HashSet<>(values.keySet());
    replaced.addAll(threadVariables);
    if (resources.usesGpus()) {
      replaced.addAll(GpuDevices.VARIABLES);
    }
    int slurmCpus = values.containsKey(SLURM_CPUS) ? 0 : slurmCpus(settings.concurrency(), env);
    if (slurmCpus > 0) {
      replaced.add(SLURM_CPUS);
    }
    boolean setsArrayIndex =
        settings.get(JobSettings.ARRAY_INDEX) && !values.containsKey(ArrayIndex.VARIABLE);
    if (setsArrayIndex) {
      replaced.add(ArrayIndex.VARIABLE);
    }
    return new ItemVariables(
        values,
        threadVariables,
        defaultThreads,
        slurmCpus,
        setsArrayIndex,
        settings.get(JobSettings.NEEDS_ARRAY_INDEX),
        replaced);
  }

  /** Returns the CPUs of each slot, or 0 unless a run on Slurm has started this worker. */
  private static int slurmCpus(int slots, Map<String, String> env) {
    String job = env.get("GLEANER_SLURM_JOB");
    String cpus = env.getOrDefault(SLURM_CPUS, "");
    return job != null && job.equals(env.get("SLURM_JOB_ID")) && cpus.matches("[0-9]{1,6}")
        ? Math.max(1, Integer.parseInt(cpus) / slots)
        : 0;
  }

  private static Function<ReplacementValues, Bytes> template(
      String text, HandlerSettings settings) {
    if (settings.isStream()) {
      // The program outlives its first item, so only its slot can be filled in.
      return item -> Bytes.utf8(text.replace("{%}", Integer.toString(item.slot())));
    }
    return new TextTemplate(
            Bytes.utf8(text), settings.columns(), settings.style().replace(), settings.keys())
        ::expand;
  }

  /** Returns an environment without the variables that are set for each item. */
  Environment without(Environment inherited) {
    return inherited.filter(name -> !replaced.contains(name));
  }

  /**
   * Returns a modifiable list of the entries for one item. Throws a configuration error if the item
   * cannot be put into a variable.
   */
  List<Bytes> of(Assignment assignment, @Nullable Bytes output, WatchedAllocation allocation) {
    List<Bytes> entries = new ArrayList<>();
    long milliCpus = allocation.size().milliCpus();
    long threads = Math.max(1, milliCpus > 0 ? milliCpus / ItemResources.PARTS : defaultThreads);
    for (String name : threadVariables) {
      entries.add(Bytes.utf8(name + "=" + threads));
    }
    if (milliCpus > 0 && !values.containsKey(CPUS)) {
      entries.add(Bytes.utf8(CPUS + "=" + threads));
    }
    if (slurmCpus > 0) {
      entries.add(Bytes.utf8(SLURM_CPUS + "=" + (milliCpus > 0 ? threads : slurmCpus)));
    }
    if (allocation.limitsMemory() && !values.containsKey(MEMORY)) {
      entries.add(Bytes.utf8(MEMORY + "=" + allocation.size().memoryBytes() / MemorySize.MIB));
    }
    if (needsArrayIndex && ArrayIndex.of(assignment.item()).isEmpty()) {
      throw GleanerException.configuration(
          "the item is not a whole number, but " + ArrayIndex.NEEDED);
    }
    if (setsArrayIndex) {
      ArrayIndex.of(assignment.item())
          .ifPresent(index -> entries.add(Bytes.utf8(ArrayIndex.VARIABLE + "=" + index)));
    }
    if (values.isEmpty() && allocation.variables().isEmpty()) {
      return entries;
    }
    ReplacementValues item =
        new ReplacementValues(assignment.item(), assignment.index(), assignment.slot(), output);
    values.forEach((name, template) -> {
      String value = template.apply(item).latin1();
      GleanerException.refuseIf(
          value.indexOf('\0') >= 0,
          "the item contains a NUL byte, which cannot be put into the variable " + name);
      entries.add(Bytes.latin1(name + "=" + value));
    });
    allocation
        .variables()
        .forEach((name, value) -> {
          if (!values.containsKey(name)) {
            entries.add(Bytes.utf8(name + "=" + value));
          }
        });
    return entries;
  }
}
