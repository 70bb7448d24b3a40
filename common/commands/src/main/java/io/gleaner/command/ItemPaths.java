package io.gleaner.command;

import io.gleaner.command.ItemPath.Use;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the paths with placeholders that name the same file in every attempt at an item. */
final class ItemPaths {
  /** Each path costs a lookup for each item. */
  private static final int MAX_COUNT = 32;

  /** Matches what bash expands to several words, as in {@code R{1,2}.fq}. */
  private static final Pattern BRACE_LIST = Pattern.compile("\\{[^{}/]*(,|\\.\\.)[^{}/]*}");

  private static final List<String> OF_ATTEMPT = List.of("{output}", "{#}", "{%}", "$$");

  private final Project project;
  private final Placeholders placeholders;

  /** For each path, how little its word looks like the name of a file. */
  private final Map<ItemPath, Integer> doubts = new LinkedHashMap<>();

  /** The paths that the code writes, or gives to a program that may. */
  private final Set<String> editable = new HashSet<>();

  ItemPaths(Project project, Placeholders placeholders) {
    this.project = project;
    this.placeholders = placeholders;
  }

  /** Adds a name in a folder, unless the path is the same for all items or partly unknown. */
  void add(String folder, String word, Use use) {
    nameOf(folder, word)
        .filter(name -> use != Use.OUTPUT || isWorthKeeping(name))
        .ifPresent(name ->
            doubts.merge(
                new ItemPath(Names.decode(name), use),
                use == Use.OUTPUT ? 0 : doubtOf(word),
                Math::min));
  }

  /** Notes that the code may change the file with a name. */
  void mayEdit(String folder, String word) {
    nameOf(folder, word).map(Names::decode).ifPresent(editable::add);
  }

  private Optional<String> nameOf(String folder, String word) {
    String path = Names.join(folder, word);
    if (!Placeholders.areIn(path) || path.indexOf(Names.UNKNOWN) >= 0 || path.contains("://")) {
      return Optional.empty();
    }
    String name = placeholders.show(project.relative(BRACE_LIST.matcher(path).replaceAll("*")));
    return Optional.of(name)
        .filter(it -> it.indexOf('\0') < 0 && OF_ATTEMPT.stream().noneMatch(it::contains));
  }

  /** Returns the templates of the paths that the code is known to read and never to change. */
  List<String> onlyRead() {
    return all().stream().map(ItemPath::template).filter(it -> !editable.contains(it)).toList();
  }

  private boolean isWorthKeeping(String output) {
    return !output.endsWith(".log")
        && !(output.startsWith("/")
            && project.systemFolderOf(project.path(output)) == SystemFolder.TEMPORARY);
  }

  /** In an item's own folder every word makes a path, even that of a message. */
  private static int doubtOf(String word) {
    return (word.indexOf(' ') >= 0 ? 2 : 0)
        + (Placeholders.areIn(word) ? 0 : 1)
        + (word.indexOf('/') >= 0 || word.indexOf('.') >= 0 ? 0 : 1);
  }

  /** Returns the likeliest paths. One that the code also reads is not its output. */
  List<ItemPath> all() {
    return doubts.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .filter(it -> it.use() == useOf(it.template()))
        .limit(MAX_COUNT)
        .toList();
  }

  private Use useOf(String template) {
    return Stream.of(Use.INPUT, Use.OUTPUT, Use.PROBABLE_OUTPUT)
        .filter(use -> doubts.containsKey(new ItemPath(template, use)))
        .findFirst()
        .orElse(Use.MENTIONED);
  }
}
