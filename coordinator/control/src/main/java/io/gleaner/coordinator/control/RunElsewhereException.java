package io.gleaner.coordinator.control;

import io.gleaner.coordinator.gateway.GatewayNote;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.Owner;
import io.gleaner.endpoint.Authority;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;

/** Thrown when a Job belongs to a live process on another node that cannot be reached from here. */
public final class RunElsewhereException extends GleanerException {
  private static final long serialVersionUID = 1L;

  private final transient Owner owner;
  private final transient Optional<LastProgress> progress;

  RunElsewhereException(StateFolder folder, Owner owner, FolderInUseException cause) {
    // Programs take a usage error of gleaner status to mean that there is no such Job.
    super(
        ErrorKind.PERMANENT,
        "Job %s is in use by %s, which %s."
            .formatted(
                folder.job(),
                owner.describe(),
                GatewayNote.read(folder)
                    .map(it -> "does not answer at " + Authority.place(it.addresses()))
                    .orElse("can be reached only from that machine")),
        cause);
    this.owner = owner;
    this.progress = LastProgress.read(folder, owner);
  }

  public Owner owner() {
    return owner;
  }

  /** Returns the progress that the owner has last noted, if any. */
  public Optional<LastProgress> progress() {
    return progress;
  }
}
