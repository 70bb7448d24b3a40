package io.gleaner.worker.scratch;

import io.gleaner.ledger.LeftFilesReport.Fix;
import io.gleaner.settings.HandlerSettings;

/** The kinds of places whose files are thrown away, each with its own remedy. */
public enum Place {
  /** The working folder on an SSH host or in a pod, or the copies of an item's inputs. */
  SCRATCH_FOLDER("a scratch folder"),
  CONTAINER_HOME("a container's private home folder"),
  /** Any other writable folder that an engine or an image brings, except /tmp. */
  CONTAINER("a container's private folder");

  final String phrase;

  Place(String phrase) {
    this.phrase = phrase;
  }

  Fix fix(HandlerSettings handler) {
    return switch (this) {
      case SCRATCH_FOLDER -> {
        if (handler.isStream() || handler.classpath() != null) {
          yield Fix.RETURN_CONTENT;
        }
        yield handler.output() == null ? Fix.DECLARE_OUTPUT : Fix.WRITE_BESIDE_OUTPUT;
      }
      case CONTAINER_HOME -> Fix.USE_OWN_HOME;
      case CONTAINER -> Fix.WRITE_ELSEWHERE;
    };
  }
}
