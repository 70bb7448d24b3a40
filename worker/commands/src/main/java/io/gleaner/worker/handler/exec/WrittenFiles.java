package io.gleaner.worker.handler.exec;

import io.gleaner.command.CommandReading;
import io.gleaner.command.ItemPath;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that a command writes for an item without {@code --output}, such as the one
 * behind {@code >}. Thread-safe.
 */
public final class WrittenFiles {
  private final HandlerSettings handler;
  private final List<Bytes> command;
  private @Nullable List<PathTemplate> templates;

  /** Creates the finder. It reads the command only when it is first asked. */
  public WrittenFiles(HandlerSettings handler, List<Bytes> command) {
    this.handler = handler;
    this.command = command;
  }

  /** Returns the files of an attempt's item, which need not exist. */
  public List<Path> of(Assignment attempt) {
    ReplacementValues values =
        new ReplacementValues(attempt.item(), attempt.index(), attempt.slot());
    return templates().stream()
        .flatMap(template -> template.readable(values).stream())
        .map(RawPath::of)
        .toList();
  }

  private synchronized List<PathTemplate> templates() {
    if (templates == null) {
      templates =
          CommandReading.of(handler, command, System.getenv()).itemPaths().stream()
              .filter(path ->
                  path.use() == ItemPath.Use.OUTPUT || path.use() == ItemPath.Use.PROBABLE_OUTPUT)
              .map(path -> new PathTemplate(path.template(), handler.columns()))
              .toList();
    }
    return templates;
  }
}
