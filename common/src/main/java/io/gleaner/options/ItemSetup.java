package io.gleaner.options;

import io.gleaner.item.Bytes;
import io.gleaner.resources.GpuDevices;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What a worker sets up for each item before it runs.
 *
 * @param resources the CPUs, memory and GPUs to reserve
 * @param variables the {@code NAME=VALUE} entries to add to the environment; values may contain
 *     placeholders
 * @param exported the names of variables that workers on other machines should get from this
 *     process
 * @param asManyAsFit whether each worker decides from its own machine how many items it runs at
 *     once, and ignores {@link HandlerSettings#concurrency}
 */
public record ItemSetup(
    ItemResources resources, List<String> variables, List<String> exported, boolean asManyAsFit) {
  /** Reserves nothing and sets no variables. */
  public static final ItemSetup NONE =
      new ItemSetup(ItemResources.NONE, List.of(), List.of(), false);

  private static final int MAX_AMOUNT = 10_000;
  private static final String OWN_VARIABLES =
      "GLEANER_(JOB|ITEM_INDEX|ATTEMPT|FENCING_TOKEN|OUTPUT|WORKER|SLOT|MORE)";

  /** Copies the lists. */
  public ItemSetup {
    variables = List.copyOf(variables);
    exported = List.copyOf(exported);
  }

  ItemSetup fitting(boolean fit) {
    return new ItemSetup(resources, variables, exported, fit);
  }

  void check(boolean javaHandler, BiConsumer<Setting, String> problems) {
    checkAmount(Setting.ITEM_CPUS, resources.cpus(), problems);
    checkAmount(Setting.ITEM_GPUS, resources.gpus(), problems);
    if (resources.gpus() > 1 && resources.gpus() != Math.rint(resources.gpus())) {
      problems.accept(Setting.ITEM_GPUS, "must be a whole number, or a fraction below 1.");
    }
    if (resources.memoryBytes() != 0 && resources.memoryBytes() < MemorySize.MIB) {
      problems.accept(Setting.ITEM_MEMORY, "must be at least 1M: write a unit, as in 500M or 2G.");
    }
    checkDevices(resources.gpuDevices(), problems);
    variables.forEach(variable -> checkVariable(variable, problems));
    String inside = "is for commands: a Java handler runs inside the worker, and shares its ";
    if (javaHandler && resources.gpus() > 0) {
      problems.accept(Setting.ITEM_GPUS, inside + "GPUs.");
    }
    if (javaHandler && !variables.isEmpty()) {
      problems.accept(Setting.ENV, inside + "environment.");
    }
  }

  private static void checkAmount(
      Setting setting, double amount, BiConsumer<Setting, String> problems) {
    boolean inRange = amount >= 1.0 / ItemResources.PARTS && amount <= MAX_AMOUNT;
    if (amount != 0 && !inRange) {
      problems.accept(setting, "must be between 0.001 and %s.".formatted(MAX_AMOUNT));
    }
  }

  private void checkDevices(List<String> devices, BiConsumer<Setting, String> problems) {
    if (!devices.isEmpty() && resources.gpus() == 0) {
      problems.accept(Setting.GPU_DEVICES, "needs the number of GPUs that each item uses.");
    } else if (!devices.stream().allMatch(name -> name.matches("[0-9]+|[A-Za-z][\\w:/.-]*"))) {
      problems.accept(Setting.GPU_DEVICES, "must list indexes or UUIDs one by one, as in 0,1,2.");
    } else if (Set.copyOf(devices).size() < devices.size()) {
      problems.accept(
          Setting.GPU_DEVICES,
          "lists a device twice. To share a GPU, give each item a fraction of one.");
    }
  }

  private void checkVariable(String variable, BiConsumer<Setting, String> problems) {
    String name = variable.split("=", 2)[0];
    if (!name.matches("[A-Za-z_][\\w.-]*")) {
      problems.accept(Setting.ENV, "has '%s', which is not a variable's name.".formatted(name));
    } else if (variable.indexOf('\0') >= 0) {
      problems.accept(Setting.ENV, "has a NUL character in the value of %s.".formatted(name));
    } else if (resources.gpus() > 0 && GpuDevices.AMD_VARIABLES.contains(name)) {
      problems.accept(
          Setting.ENV,
          "cannot give %1$s a value, because Gleaner chooses each item's GPUs. To have it set on NVIDIA's GPUs too, write --env %1$s."
              .formatted(name));
    } else if (name.matches(OWN_VARIABLES)
        || (resources.gpus() > 0 && GpuDevices.VARIABLES.contains(name))) {
      problems.accept(
          Setting.ENV, "cannot set %s, which Gleaner sets for each item.".formatted(name));
    }
  }

  /** Returns AMD's GPU variables that the user has named, to have them set on any maker's GPUs. */
  public List<String> demandedGpuVariables() {
    return exported.stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .filter(name -> resources.gpus() > 0 && GpuDevices.AMD_VARIABLES.contains(name))
        .toList();
  }

  /** Returns the values of the variables, with their placeholders. */
  Stream<Bytes> values() {
    return variables.stream().map(variable -> Bytes.utf8(variable.split("=", 2)[1]));
  }

  Stream<String> workerOptions() {
    return Stream.of(
            resources.workerOptions().stream(),
            variables.stream().map(variable -> "--env=" + variable),
            demandedGpuVariables().stream().map(name -> "--env=" + name),
            asManyAsFit ? Stream.of("--as-many-as-fit") : Stream.<String>empty())
        .flatMap(some -> some);
  }
}
