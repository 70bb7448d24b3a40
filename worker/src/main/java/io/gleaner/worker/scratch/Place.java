package io.gleaner.worker.scratch;

import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;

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

  String remedy(HandlerSettings handler) {
    boolean python = PythonHandler.isPickled(handler.handler());
    return switch (this) {
      case SCRATCH_FOLDER -> {
        if (handler.isStream() || handler.classpath() != null) {
          yield "Return the content as the item's result, or write to a folder that lasts.";
        }
        yield handler.output() == null
            ? "To get such files, add --output PATH, and write or copy them to {output} or beside it."
            : "To get such files, write them beside {output}, as in {output}.stats.";
      }
      case CONTAINER_HOME ->
          python
              ? "To use your own home folder, pass env={\"HOME\": os.environ[\"HOME\"]}."
              : "To use your own home folder, add --env HOME.";
      case CONTAINER ->
          "Write below the working folder instead, or mount a folder there with %s."
              .formatted(python ? "container_args=" : "--container-arg");
    };
  }
}
