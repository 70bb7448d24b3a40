package io.gleaner.simulation.history.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules of docs/reference/results.md for outputs. A user's content may be lost only where an
 * item writes something of the same kind, and only if it is neither that item's input nor an edit
 * of what that item's named Job has put there.
 */
final class OutputModel {
  private static final Pattern MAKER = Pattern.compile(" by (\\w+) ");

  private final Site site;
  private final Patterns patterns;

  /** For the mark of each edit, the Job that had written the file. */
  private final Map<String, String> editedAfter = new HashMap<>();

  /** An item that may be put in place during a step. {@code maker} names its Job in the files. */
  record Item(Row row, String maker, boolean named) {}

  /**
   * A path that an item may write.
   *
   * @param inputs the item's input, followed by the places to which it leads if it is a link
   */
  record Write(Item item, Path place, Row.Kind kind, boolean inPlace, List<Path> inputs) {}

  OutputModel(Site site, Patterns patterns) {
    this.site = site;
    this.patterns = patterns;
  }

  void edited(User.Change change) {
    Matcher maker = MAKER.matcher(change.oldText());
    if (maker.find()) {
      editedAfter.put(change.mark(), maker.group(1));
    }
  }

  /** Returns what the items may write. It follows links, so call it before the step. */
  List<Write> writesOf(List<Item> items) throws IOException {
    List<Write> writes = new ArrayList<>();
    for (Item item : items) {
      Row row = item.row();
      String name = row.fill(patterns.output());
      Path output = site.place(name);
      List<Path> inputs = inputsOf(row);
      if (name.isEmpty() || name.endsWith("/") || row.kind() == Row.Kind.FAILURE) {
        continue;
      }
      writes.add(new Write(item, output, row.kind(), patterns.editsInPlace(), inputs));
      Path tree = Path.of(output + ".d");
      Map<Path, Row.Kind> beside =
          switch (row.side()) {
            case NONE -> Map.of();
            case INDEX -> Map.of(Path.of(output + ".bai"), Row.Kind.FILE);
            case SHARED -> Map.of(output.resolveSibling("c.txt"), Row.Kind.FILE);
            case TREE ->
                Files.isDirectory(tree) && !Files.isSymbolicLink(tree)
                    ? Map.of(tree.resolve("part"), Row.Kind.FILE)
                    : Map.of(tree, Row.Kind.FOLDER);
          };
      beside.forEach((place, kind) -> {
        if (!place.equals(output)) {
          writes.add(new Write(item, place, kind, /* inPlace= */ false, inputs));
        }
      });
    }
    return writes;
  }

  private List<Path> inputsOf(Row row) throws IOException {
    List<Path> chain = new ArrayList<>();
    Path place = site.place(row.fill(patterns.input()));
    while (patterns.namesInput() && Files.exists(place)) {
      chain.add(place);
      if (!Files.isSymbolicLink(place)) {
        break;
      }
      place = Site.placeOf(place.resolveSibling(Files.readSymbolicLink(place)));
    }
    return chain;
  }

  /** Returns whether the step may set aside what is at this place. */
  static boolean mayMove(Path place, List<Write> writes) {
    return writes.stream().anyMatch(write -> place.startsWith(write.place()));
  }

  /** Returns whether the step may destroy the file or link at this place, which has this mark. */
  boolean letsGo(String mark, Path place, boolean isLink, List<Write> writes) {
    return writes.stream()
        .filter(write -> write.place().equals(place))
        .filter(write -> write.kind() == (isLink ? Row.Kind.LINK : Row.Kind.FILE))
        .anyMatch(write -> write.inPlace() || !(isInput(write, writes) || isEdit(mark, write)));
  }

  /** A link no longer leads to the input once another item has replaced it. */
  private static boolean isInput(Write write, List<Write> writes) {
    int position = write.inputs().indexOf(write.place());
    return position >= 0
        && write.inputs().subList(0, position).stream().noneMatch(link -> mayMove(link, writes));
  }

  private boolean isEdit(String mark, Write write) {
    return write.item().named() && write.item().maker().equals(editedAfter.get(mark));
  }
}
