package io.gleaner.coordinator.backend.leftovers;

import io.gleaner.coordinator.backend.slurm.LeftRun;
import io.gleaner.coordinator.backend.ssh.SshLeftover;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.statefolder.StateFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the workers that a Job's runs have left on other machines. */
public final class RemoteLeftovers {
  private RemoteLeftovers() {}

  /** Reads the notes of all backends. */
  public static List<Leftover> in(StateFolder folder, Map<String, String> env) {
    List<Leftover> all = new ArrayList<>();
    all.addAll(SshLeftover.in(folder, env));
    all.addAll(LeftRun.workersIn(folder, env));
    return all;
  }
}
