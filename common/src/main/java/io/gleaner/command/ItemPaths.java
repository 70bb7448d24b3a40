package io.gleaner.command;

import io.gleaner.command.ItemPath.Use;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Collects the paths with placeholders that name the same file in every attempt at an item. */
final class ItemPaths {
  /** Each path costs a lookup for each item. */
  private static final int MAX_COUNT = 32;

  /** Matches what bash expands to several words, as in {@code R{1,2}.fq}. */
  private static final Pattern BRACE_LIST = Pattern.compile("\\{[^{}/]*(,|\\.\\.)[^{}/]*}");

  private static final List<String> OF_ATTEMPT = List.of("{output}", "{#}", "{%}", "$$");

  private final Project project;
  private final Placeholders placeholders;
  private final Set<ItemPath> paths = new LinkedHashSet<>();

  ItemPaths(Project project, Placeholders placeholders) {
    this.project = project;
    this.placeholders = placeholders;
  }

  /** Adds a path from the run's folder, unless it is the same for all items or partly unknown. */
  void add(String path, Use use) {
    if (!Placeholders.areIn(path) || path.indexOf(Names.UNKNOWN) >= 0 || path.contains("://")) {
      return;
    }
    String name = placeholders.show(project.relative(BRACE_LIST.matcher(path).replaceAll("*")));
    if (name.indexOf('\0') >= 0 || OF_ATTEMPT.stream().anyMatch(name::contains)) {
      return;
    }
    boolean isTemporary =
        name.startsWith("/")
            && project.systemFolderOf(project.path(name)) == SystemFolder.TEMPORARY;
    if (paths.size() < MAX_COUNT && !(use == Use.OUTPUT && isTemporary)) {
      paths.add(new ItemPath(Names.decode(name), use));
    }
  }

  /** Returns the paths. One that is certainly read is not also a probable output. */
  List<ItemPath> all() {
    return paths.stream()
        .filter(
            it ->
                it.use() != Use.PROBABLE_OUTPUT
                    || !paths.contains(new ItemPath(it.template(), Use.INPUT)))
        .toList();
  }
}
