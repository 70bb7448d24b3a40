package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.resources.ControlGroups;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemSetup;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.memory.WatchedAllocator;
import io.gleaner.worker.scratch.LeftFiles;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a handler gives each program that it starts: resources, environment variables and input
 * files. The handler closes the allocator.
 *
 * @param inputs fetches each item's files, or is null if none are sent to this worker
 * @param containers starts the programs, or is null if they run on the host itself
 */
public record Provisions(
    WatchedAllocator allocator,
    ItemVariables variables,
    @Nullable InputFiles inputs,
    @Nullable Containers containers) {
  /**
   * Returns the provisions of a worker with this environment. Throws a configuration error if not
   * even one item fits on this machine.
   */
  public static Provisions of(
      HandlerSettings settings, Map<String, String> env, ControlGroups groups) {
    WatchedAllocator allocator = new WatchedAllocator(settings.setup(), env, groups);
    return new Provisions(allocator, ItemVariables.of(settings, env), null, null);
  }

  /** Returns the provisions for items that need nothing in particular. */
  public static Provisions none() {
    return new Provisions(
        new WatchedAllocator(ItemSetup.NONE, Map.of(), ControlGroups.OWN),
        ItemVariables.NONE,
        null,
        null);
  }

  /** Returns these provisions with another source of input files. */
  public Provisions with(@Nullable InputFiles files) {
    return new Provisions(allocator, variables, files, containers);
  }

  void reportTo(LeftFiles left) {
    if (inputs != null) {
      inputs.reportTo(left);
    }
    if (containers != null) {
      containers.reportTo(left);
    }
  }

  /** Lets any containers comment on an attempt's outcome, and returns that outcome. */
  AttemptOutcome observed(AttemptOutcome outcome) {
    if (containers != null) {
      containers.observe(outcome);
    }
    return outcome;
  }

  /** Returns these provisions for programs that run in containers. */
  public Provisions inside(@Nullable Containers others) {
    return new Provisions(allocator, variables, inputs, others);
  }
}
