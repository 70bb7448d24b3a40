package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.item.Size;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides how many items one allocation runs, and what to ask Slurm for.
 *
 * @param gpusPerItem whether each item has its own number of GPUs, which may be none
 */
public record AllocationSize(
    Resources item, SbatchOptions options, Partitions partitions, boolean gpusPerItem) {
  /** Small allocations start sooner, because they fit beside other people's jobs. */
  private static final int USUAL_SLOTS = 8;

  /** A large run gets larger allocations rather than more than this many, if the nodes allow it. */
  private static final int USUAL_ALLOCATIONS = 32;

  private static final double UNLIMITED = Double.POSITIVE_INFINITY;

  public AllocationSize(Resources item, SbatchOptions options, Partitions partitions) {
    this(item, options, partitions, /* gpusPerItem= */ false);
  }

  /** Returns the rules for items of this size. A worker's whole capacity may count as one item. */
  public AllocationSize forItem(Size size) {
    boolean dropsGpus = gpusPerItem && size.milliGpus() == 0;
    return new AllocationSize(
        Resources.of(size), dropsGpus ? options.withoutGpus() : options, partitions);
  }

  /**
   * Returns the most slots of one allocation. That is at least 1 even if no node is large enough,
   * because Slurm then explains what is wrong.
   */
  public int maxSlots(int parallelism) {
    List<Integer> fitting =
        partitions.nodes().stream()
            .map(node -> withMemoryOfCpus(node).slotsFor(item))
            .filter(slots -> slots > 0)
            .sorted()
            .toList();
    // At least half of the nodes that can run an item can run an allocation of the median size.
    int perNode = fitting.isEmpty() ? USUAL_SLOTS : fitting.get((fitting.size() - 1) / 2);
    int wanted =
        partitions.exclusive() || options.has("exclusive", "cpus-per-task")
            ? perNode
            : Math.max(USUAL_SLOTS, -Math.floorDiv(-parallelism, USUAL_ALLOCATIONS));
    return Math.max(
        1, Math.min(Math.min(wanted, perNode), withMemoryOfCpus(given()).slotsFor(item)));
  }

  /** Where memory comes with CPUs, there is no more of it than all the CPUs bring. */
  private Resources withMemoryOfCpus(Resources all) {
    return new Resources(
        all.cpus(), Math.min(all.memory(), all.cpus() * givenMemory("mem-per-cpu")), all.gpus());
  }

  private double cpusThatBring(double memory) {
    return Math.ceil(memory / givenMemory("mem-per-cpu"));
  }

  /** Returns the amounts that the user's options fix. The others are unlimited. */
  private Resources given() {
    return new Resources(givenCpus(), givenMemory("mem"), givenGpus());
  }

  private double givenMemory(String option) {
    return options.value(option).map(Resources::mebibytes).orElse(UNLIMITED);
  }

  /** Returns the largest capacity that the user's options allow on each kind of node. */
  public List<Size> largestCapacities() {
    Resources given = given();
    List<Size> capacities = new ArrayList<>();
    for (Resources node : partitions.nodes().isEmpty() ? List.of(given) : partitions.nodes()) {
      double cpus = Math.min(node.cpus(), given.cpus());
      double memory = Math.min(given.memory(), cpus * givenMemory("mem-per-cpu"));
      capacities.add(
          new Resources(cpus, Math.min(node.memory(), memory), Math.min(node.gpus(), given.gpus()))
              .capacity());
    }
    return capacities.stream().distinct().toList();
  }

  /**
   * Returns the capacity of an allocation for this many items, which need {@code total} together.
   */
  public Size capacityFor(Size total, int items) {
    Resources needed = Resources.of(total).times(1);
    Resources given = forItem(total).given();
    double cpus =
        Math.max(total.milliCpus() > 0 ? needed.cpus() : items, cpusThatBring(needed.memory()));
    return new Resources(
            orElse(given.cpus(), cpus),
            orElse(given.memory(), needed.memory()),
            orElse(given.gpus(), needed.gpus()))
        .capacity()
        .max(total);
  }

  private static double orElse(double given, double derived) {
    return given == UNLIMITED ? derived : given;
  }

  /** Returns true if each allocation gets, and is charged for, all CPUs and GPUs of its node. */
  public boolean takesWholeNodes() {
    // With --exclusive=user or mcs, a node is still shared among some jobs.
    return partitions.exclusive()
        || options.value("exclusive").filter(kind -> kind.matches("|exclusive")).isPresent();
  }

  /** Returns true if an allocation with half of these slots would count for less under a limit. */
  public boolean halvingEases(SizeLimit limit, int slots) {
    return slots > 1 && eases(limit, request(slots), request(slots / 2));
  }

  /** Returns true if an allocation for fewer of these items could count for less under a limit. */
  public boolean halvingEases(SizeLimit limit, Shape shape) {
    return shape.items() > 1
        && eases(
            limit,
            forItem(shape.capacity()).request(1),
            forItem(capacityFor(shape.largest(), 1)).request(1));
  }

  private boolean eases(SizeLimit limit, List<String> request, List<String> smallerRequest) {
    List<String> reduced = new ArrayList<>(request);
    reduced.removeAll(smallerRequest);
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
  public List<String> request(int slots) {
    Resources needed = item.times(slots);
    List<String> request = new ArrayList<>();
    if (!options.has("cpus-per-task", "cpus-per-gpu")) {
      request.add(
          "--cpus-per-task=" + (long) Math.max(needed.cpus(), cpusThatBring(needed.memory())));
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

  /** Adds a way on to Slurm's rejection of a request, if the site may forbid the derived --mem. */
  public String withAdvice(String rejection, int slots) {
    boolean derived = request(slots).stream().anyMatch(option -> option.startsWith("--mem="));
    boolean tooLarge =
        SizeLimit.namedIn(rejection).isPresent()
            && partitions.nodes().stream().noneMatch(node -> node.memory() == UNLIMITED);
    return derived && !tooLarge && rejection.matches("(?i).*(\\bmem|Unspecified error).*")
        ? rejection
            + "; Gleaner has added --mem because of --item-memory. If this site forbids that, say how much memory comes with each CPU, as in --slurm-cpu-memory 4G, and Gleaner asks for enough CPUs instead."
        : rejection;
  }

  private double givenCpus() {
    int cpus = options.count("cpus-per-task");
    return cpus > 0 ? cpus : UNLIMITED;
  }

  private double givenGpus() {
    // A request for no GPUs is a limit too.
    boolean none =
        options.value("gpus", "gpus-per-node", "gpus-per-task").filter("0"::equals).isPresent();
    return options.gpus() > 0 || none ? options.gpus() : UNLIMITED;
  }
}
