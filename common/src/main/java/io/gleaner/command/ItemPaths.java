package io.gleaner.command;

import io.gleaner.command.ItemPath.Use;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the paths with placeholders that name the same file in every attempt at an item. */
final class ItemPaths {
  /** Each path costs a lookup for each item. */
  private static final int MAX_COUNT = 32;

  private static final List<String> OF_ATTEMPT = List.of("{output}", "{#}", "{%}", "$$");

  private final Project project;
  private final Placeholders placeholders;
  private final Map<String, Use> uses = new LinkedHashMap<>();

  ItemPaths(Project project, Placeholders placeholders) {
    this.project = project;
    this.placeholders = placeholders;
  }

  /** Adds a path from the run's folder, unless it is the same for all items or partly unknown. */
  void add(String path, Use use) {
    if (!Placeholders.areIn(path) || path.indexOf(Names.UNKNOWN) >= 0 || path.contains("://")) {
      return;
    }
    String name = placeholders.show(project.relative(path));
    if (name.indexOf('\0') >= 0 || OF_ATTEMPT.stream().anyMatch(name::contains)) {
      return;
    }
    boolean isTemporary =
        name.startsWith("/")
            && project.systemFolderOf(project.path(name)) == SystemFolder.TEMPORARY;
    if (uses.size() < MAX_COUNT || uses.containsKey(name)) {
      uses.merge(
          name,
          use == Use.OUTPUT && isTemporary ? Use.LOG : use,
          (first, second) -> first.compareTo(second) > 0 ? first : second);
    }
  }

  List<ItemPath> all() {
    return uses.entrySet().stream()
        .map(it -> new ItemPath(Names.decode(it.getKey()), it.getValue()))
        .toList();
  }
}
