package io.gleaner.settings;

import io.gleaner.item.Bytes;
import io.gleaner.resources.GpuDevices;
import io.gleaner.resources.ItemResources;
import java.util.List;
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

  /** Copies the lists. */
  public ItemSetup {
    variables = List.copyOf(variables);
    exported = List.copyOf(exported);
  }

  /** Sorts the entries of {@code --env} into assignments and the names of exported variables. */
  static ItemSetup of(ItemResources resources, List<String> entries, boolean asManyAsFit) {
    return new ItemSetup(
        resources,
        entries.stream().filter(ItemSetup::isAssignment).toList(),
        entries.stream().filter(entry -> !isAssignment(entry)).toList(),
        asManyAsFit);
  }

  /** A name without a value is GNU parallel's way to export a variable to other machines. */
  public static boolean isAssignment(String entry) {
    return entry.contains("=");
  }

  /** Returns whether {@code --env} gives a variable a value. */
  public boolean assigns(String name) {
    return variables.stream().anyMatch(it -> it.startsWith(name + "="));
  }

  /** Returns AMD's GPU variables that the user has named, to have them set on any maker's GPUs. */
  public List<String> demandedGpuVariables() {
    return exported.stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .filter(name -> resources.usesGpus() && GpuDevices.AMD_VARIABLES.contains(name))
        .toList();
  }

  /**
   * Returns the entries of {@code --env} that workers get as arguments. A backend passes the other
   * exported variables in the workers' environment.
   */
  List<String> entriesForWorkers() {
    return Stream.concat(variables.stream(), demandedGpuVariables().stream()).toList();
  }

  /** Returns the values of the variables, with their placeholders. */
  Stream<Bytes> values() {
    return variables.stream().map(variable -> Bytes.utf8(variable.split("=", 2)[1]));
  }
}
