package io.gleaner.coordinator.owner;

import io.gleaner.failure.Advice;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when another process owns a Job's state folder. */
public final class FolderInUseException extends GleanerException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Owner elsewhere;

  FolderInUseException(StateFolder folder, @Nullable Owner elsewhere) {
    super(
        ErrorKind.CONFIGURATION,
        Advice.of(
            "Job %s is already running %s: wait for it to finish, or %s.",
            folder.job(), place(folder, elsewhere), Remedy.ANOTHER_NAME),
        null);
    this.elsewhere = elsewhere;
  }

  /** Returns the owner if it is on another node. */
  public Optional<Owner> elsewhere() {
    return Optional.ofNullable(elsewhere);
  }

  private static String place(StateFolder folder, @Nullable Owner elsewhere) {
    return elsewhere == null
        ? "here" + folder.note(EmbeddedRun.OWNER_FILE).map(" (pid %s)"::formatted).orElse("")
        : "on %s (pid %s)".formatted(elsewhere.node(), elsewhere.pid());
  }
}
