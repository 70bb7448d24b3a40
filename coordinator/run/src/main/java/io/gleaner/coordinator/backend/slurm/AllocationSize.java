package io.gleaner.coordinator.backend.slurm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides how many items one allocation runs, and what to ask Slurm for. */
record AllocationSize(Resources item, SbatchOptions options, Partitions partitions) {
  /** Small allocations start sooner, because they fit beside other people's jobs. */
  private static final int USUAL_SLOTS = 8;

  /** A large run gets larger allocations rather than more than this many, if the nodes allow it. */
  private static final int USUAL_ALLOCATIONS = 32;

  private static final double UNLIMITED = Double.POSITIVE_INFINITY;

  /**
   * Returns the most slots of one allocation. That is at least 1 even if no node is large enough,
   * because Slurm then explains what is wrong.
   */
  int maxSlots(int parallelism) {
    List<Integer> fitting =
        partitions.nodes().stream()
            .map(node -> node.slotsFor(item))
            .filter(slots -> slots > 0)
            .sorted()
            .toList();
    // At least half of the nodes that can run an item can run an allocation of the median size.
    int perNode = fitting.isEmpty() ? USUAL_SLOTS : fitting.get((fitting.size() - 1) / 2);
    int wanted =
        partitions.exclusive() || options.has("exclusive", "cpus-per-task")
            ? perNode
            : Math.max(USUAL_SLOTS, -Math.floorDiv(-parallelism, USUAL_ALLOCATIONS));
    Resources given =
        new Resources(
            number(options.value("cpus-per-task")),
            options.value("mem").map(Resources::mebibytes).orElse(UNLIMITED),
            givenGpus());
    return Math.max(1, Math.min(Math.min(wanted, perNode), given.slotsFor(item)));
  }

  /** Returns true if each allocation gets, and is charged for, all CPUs and GPUs of its node. */
  boolean takesWholeNodes() {
    // With --exclusive=user or mcs, a node is still shared among some jobs.
    return partitions.exclusive()
        || options.value("exclusive").filter(kind -> kind.matches("|exclusive")).isPresent();
  }

  /** Returns true if an allocation with half of these slots would count for less under a limit. */
  boolean halvingEases(SizeLimit limit, int slots) {
    if (slots < 2) {
      return false;
    }
    List<String> reduced = new ArrayList<>(request(slots));
    reduced.removeAll(request(slots / 2));
    boolean fewerGpus = reduced.stream().anyMatch(option -> option.startsWith("--gres="));
    boolean fewerCpus =
        reduced.stream().anyMatch(option -> option.startsWith("--cpus-per-task="))
            || (fewerGpus && options.has("cpus-per-gpu"));
    return switch (limit) {
      case CPUS -> fewerCpus && !takesWholeNodes();
      case GPUS -> fewerGpus && !takesWholeNodes();
      case BILLING -> !reduced.isEmpty() && !takesWholeNodes();
      // Unless it is given, the memory usually follows from the number of CPUs or GPUs.
      case MEMORY -> !reduced.isEmpty() && !options.has("mem");
      case NODE -> !reduced.isEmpty();
    };
  }

  /** Returns the options that request the resources which the user's own options do not. */
  List<String> request(int slots) {
    Resources needed = item.times(slots);
    List<String> request = new ArrayList<>();
    if (!options.has("cpus-per-task", "cpus-per-gpu")) {
      request.add("--cpus-per-task=" + (long) needed.cpus());
    }
    if (needed.memory() > 0 && !options.has("mem", "mem-per-cpu", "mem-per-gpu")) {
      request.add("--mem=" + (long) needed.memory() + "M");
    }
    if (needed.gpus() > 0 && givenGpus() == UNLIMITED) {
      String others = options.value("gres").map(resources -> "," + resources).orElse("");
      request.add("--gres=gpu:" + (long) needed.gpus() + others);
    }
    return request;
  }

  private double givenGpus() {
    int generic = options.value("gres").map(Resources::gpusIn).orElse(0);
    return generic > 0 ? generic : number(options.value("gpus", "gpus-per-node", "gpus-per-task"));
  }

  /** Reads the number in a value such as {@code 4} or {@code a100:4}. */
  private static double number(Optional<String> value) {
    return value
        .map(text -> text.substring(text.lastIndexOf(':') + 1))
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(Double::parseDouble)
        .orElse(UNLIMITED);
  }
}
