package io.gleaner.coordinator.revision;

import io.gleaner.command.CommandReading;
import io.gleaner.command.ItemPath;
import io.gleaner.command.ItemPath.Use;
import io.gleaner.command.Wildcards;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.UsedCells;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the paths that belong to an item although no option declares them: the item or its used
 * cells, and the command's paths with placeholders. It does not look at any file. Thread-safe.
 */
final class NamedFiles {
  private static final int MAX_PATH_BYTES = 4096;

  private static final Pattern CELL = Pattern.compile("\\{([^{}]*[^{}./])?}");

  /** Where a name comes from. */
  enum Origin {
    CELL,
    TEMPLATE,
    /** A template with wildcards. */
    WILDCARD
  }

  /**
   * A possible input of an item.
   *
   * @param name its name, relative to the run's folder unless it is absolute
   * @param isNamedAfterItem whether the last part of its name comes from the item
   */
  record Named(Bytes name, Origin origin, Use use, boolean isNamedAfterItem) {}

  private record Template(ItemPath path, Function<ReplacementValues, List<Bytes>> names) {}

  private final List<Template> templates = new ArrayList<>();
  private final List<Template> outputs = new ArrayList<>();
  private final List<Template> onlyRead = new ArrayList<>();
  private final List<Template> editable = new ArrayList<>();
  private final HandlerSettings handler;
  private final UsedCells cells;
  private final ItemFiles files;
  private final @Nullable Template workdir;

  /** Whether a program gets the item as it is, and not only as a part of a path. */
  private final boolean passesItem;

  /** Takes a command with valid settings. */
  NamedFiles(HandlerSettings handler, CommandReading reading, UsedCells cells, ItemFiles files) {
    List<ItemPath> paths = reading.itemPaths();
    this.handler = handler;
    this.cells = cells;
    this.files = files;
    this.passesItem =
        handler.stdin()
            || handler.isStream()
            || handler.classpath() != null
            || paths.stream().anyMatch(path -> CELL.matcher(path.template()).matches());
    for (ItemPath path : paths) {
      String text = path.template();
      (reading.onlyRead().contains(text) && !handler.stdin() ? onlyRead : editable)
          .add(compile(path));
      // The folder of an item's file has the other items' files too.
      if (text.endsWith("//}") || isDeclared(text)) {
        continue;
      }
      if (path.use() == Use.OUTPUT) {
        outputs.add(compile(path));
      } else if (!CELL.matcher(text).matches()) {
        templates.add(compile(path));
        if (path.use() == Use.PROBABLE_OUTPUT && isWorthKeeping(text)) {
          outputs.add(compile(path));
        }
      }
    }
    String folder = handler.style().workdir();
    this.workdir =
        folder == null
            ? null
            : compile(new ItemPath(folder.endsWith("/") ? folder : folder + "/", Use.INPUT));
  }

  /** Nobody misses a log or a temporary file. */
  private static boolean isWorthKeeping(String template) {
    return !template.startsWith("/tmp/")
        && !template.startsWith("/var/tmp/")
        && !isLog(Bytes.utf8(template))
        && Wildcards.indexIn(template) < 0;
  }

  /** Returns whether the command is known to read an item's file, and never to change it. */
  boolean isOnlyRead(WorkItem item, Bytes name) {
    return onlyRead.stream().anyMatch(it -> expand(it, item).equals(name))
        && editable.stream().noneMatch(it -> expand(it, item).equals(name));
  }

  private boolean isDeclared(String template) {
    return handler.pathTemplates().contains(template);
  }

  private Template compile(ItemPath path) {
    return new Template(path, new PathTemplate(path.template(), handler.columns()).compile());
  }

  /** Returns false if the options declare everything that any item names. */
  boolean mayHaveInputs() {
    return handler.columns()
        || workdir != null
        || !templates.isEmpty()
        || (!isDeclared("{}") && (passesItem || !files.hasInputs()));
  }

  /** Returns whether the command names files that an item makes. */
  boolean hasOutputs() {
    return !outputs.isEmpty();
  }

  /** Returns the files that the command makes for an item, as with {@code >} or {@code -o}. */
  List<Bytes> outputs(WorkItem item) {
    return outputs.stream().map(it -> expand(it, item)).filter(NamedFiles::mayBePath).toList();
  }

  /** Returns an item's possible inputs, each of which has a name of its own. */
  List<Named> inputs(WorkItem item) {
    List<Named> inputs = new ArrayList<>();
    Set<Bytes> known = new HashSet<>(files.inputs(item));
    known.add(files.output(item));
    for (Template template : templates) {
      Bytes name = expand(template, item);
      if (mayBePath(name) && known.add(name)) {
        inputs.add(ofTemplate(template.path, name));
      }
    }
    List<Named> ofCells = new ArrayList<>();
    if (handler.columns()) {
      Columns row = Columns.of(item.body());
      for (int at : cells.used(item.body(), row)) {
        if (at >= 0) {
          addCell(item, row.values().get(at), ofCells);
        }
      }
    } else {
      addCell(item, item.body(), ofCells);
    }
    ofCells.stream().filter(it -> known.add(it.name)).forEach(inputs::add);
    return inputs;
  }

  private static Named ofTemplate(ItemPath path, Bytes name) {
    String template = path.template();
    return Wildcards.indexIn(template) < 0
        ? new Named(name, Origin.TEMPLATE, path.use(), template.matches("(?s).*}[^/]*"))
        : new Named(name, Origin.WILDCARD, path.use(), false);
  }

  /** Returns whether a file is named like a log. */
  static boolean isLog(Bytes name) {
    return name.latin1().endsWith(".log");
  }

  /** A relative name may start in the command's folder, or in the run's. */
  private void addCell(WorkItem item, Bytes value, List<Named> names) {
    if (!mayBePath(value)) {
      return;
    }
    Bytes folder = workdir == null || value.array()[0] == '/' ? Bytes.EMPTY : expand(workdir, item);
    if (workdir != null && mayBePath(folder)) {
      Bytes name = Bytes.latin1(folder.latin1() + value.latin1());
      names.add(new Named(name, Origin.CELL, Use.INPUT, true));
    }
    names.add(new Named(value, Origin.CELL, Use.INPUT, true));
  }

  private static Bytes expand(Template template, WorkItem item) {
    try {
      List<Bytes> names = template.names.apply(new ReplacementValues(item.body(), item.index(), 1));
      return names.size() == 1 ? names.get(0) : Bytes.EMPTY;
    } catch (GleanerException lacksColumn) {
      return Bytes.EMPTY;
    }
  }

  private static boolean mayBePath(Bytes name) {
    return name.size() > 0 && name.size() <= MAX_PATH_BYTES && name.latin1().indexOf('\0') < 0;
  }
}
