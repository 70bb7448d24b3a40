package io.gleaner.coordinator.control;

import io.gleaner.coordinator.gateway.GatewayNote;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.owner.Owner;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;

/** Reaches the run of a Job whose state folder is owned by a process on another node. */
record RemoteRun(StateFolder folder) {
  /** Returns the run's servers, if there is such a run and its gateway answers. */
  Optional<JobServers> reach(Caller caller) {
    return Ownership.elsewhere(folder)
        .flatMap(owner -> GatewayNote.read(folder))
        .flatMap(GatewayNote::reach)
        .map(servers ->
            new JobServers(folder.job(), servers, null, () -> requireUp(servers), caller));
  }

  /**
   * Returns whether the owner is a run that has no gateway and is neither starting nor ending, so
   * that trying again is pointless. A run opens its gateway before it notes any progress.
   */
  boolean staysOutOfReach(Owner owner) {
    return LastProgress.read(folder, owner).filter(it -> !it.ended()).isPresent()
        && GatewayNote.read(folder).isEmpty()
        && EmbeddedRun.endpoints(folder).isPresent();
  }

  private void requireUp(Endpoints servers) {
    if (GatewayNote.read(folder).filter(it -> it.answersAt(servers)).isEmpty()) {
      throw new JobLocator.ServersEndedException(folder.job());
    }
  }
}
