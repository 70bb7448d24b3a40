package io.gleaner.settings;

import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.process.Scripts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the regular files that an item or its used cells name, and the scripts whose names the
 * command makes from them. Thread-safe.
 */
public final class NamedFiles {
  private static final int MAX_PATH_BYTES = 4096;
  private static final int WHOLE_ITEM = -1;
  private static final Pattern PLAIN_COLUMN = Pattern.compile("(?!output$)[A-Za-z_][\\w-]*");

  private static final Pattern FOLDER_VARIABLE =
      Pattern.compile("(?:(?<!\\S)~|\"?\\$\\{?(\\w+)}?\"?)(?=/)");
  private static final Pattern SEPARATORS = Pattern.compile("[\\s;|&()<'\"`]+");

  private final Map<String, Function<ReplacementValues, List<Bytes>>> scripts =
      new LinkedHashMap<>();
  private final boolean columns;
  private final UsedCells cells;

  /** The command's folder with a final slash, or empty if it is the run's folder. */
  private final String workdir;

  private final Function<ReplacementValues, List<Bytes>> workdirOfItem;

  /**
   * A file of an item.
   *
   * @param name its name, relative to the run's folder unless it is absolute
   * @param column the position of the cell that names it
   * @param template the command's word that names it, or an empty text if a cell does
   */
  public record Found(Bytes name, Path path, int column, boolean inWorkdir, String template) {}

  /** Creates a finder for a command with valid settings. */
  public NamedFiles(HandlerSettings handler, List<Bytes> command, UsedCells cells) {
    String folder = handler.style().workdir();
    this.columns = handler.columns();
    this.cells = cells;
    this.workdir = folder == null ? "" : folder.endsWith("/") ? folder : folder + "/";
    this.workdirOfItem =
        folder == null ? values -> List.of() : new PathTemplate(workdir, columns).compile();
    String from = workdir;
    String previous = "";
    for (String word :
        command.stream()
            .flatMap(
                it ->
                    SEPARATORS.splitAsStream(
                        expandFolders(it.text()).replace(handler.style().item(), "{}")))
            .toList()) {
      PathTemplate template =
          new PathTemplate(
              word.startsWith("/") ? word : from + word.replaceFirst("^\\./", ""), columns);
      if (previous.equals("cd")) {
        from = template.text() + "/";
      } else if (Scripts.hasScriptName(word)
          && template.hasPlaceholder()
          && !word.matches(".*(>|\\{output}|\\{[#%]}).*")
          && !previous.endsWith(">")) {
        scripts.put(template.text(), template.compile());
      }
      previous = word;
    }
  }

  /** Replaces a tilde or an exported variable that begins a path. */
  private static String expandFolders(String text) {
    return FOLDER_VARIABLE
        .matcher(text)
        .replaceAll(
            found -> {
              String value = System.getenv(Objects.toString(found.group(1), "HOME"));
              return Matcher.quoteReplacement(value == null ? found.group() : value);
            });
  }

  /** Returns an item's files. A relative name is looked up in the command's folder first. */
  public List<Found> of(WorkItem item) {
    List<Found> files = new ArrayList<>(1);
    scripts.forEach(
        (template, names) ->
            ifRegular(Bytes.latin1(expand(names, item)), WHOLE_ITEM, /* inWorkdir= */ false)
                .ifPresent(
                    it -> files.add(new Found(it.name, it.path, WHOLE_ITEM, false, template))));
    String folder = expand(workdirOfItem, item);
    if (!columns) {
      find(folder, item.body(), WHOLE_ITEM).ifPresent(files::add);
      return files;
    }
    Columns row = Columns.of(item.body());
    for (int at : cells.used(item.body(), row)) {
      if (at >= 0) {
        find(folder, row.values().get(at), at).ifPresent(files::add);
      }
    }
    return files;
  }

  /** Returns the positions of an item's empty cells, which are valid as inputs and name none. */
  public List<Integer> emptyCells(WorkItem item) {
    List<Bytes> values = columns ? Columns.of(item.body()).values() : List.of();
    return IntStream.range(0, values.size())
        .filter(at -> values.get(at).size() == 0)
        .boxed()
        .toList();
  }

  /** Returns the pattern that declares one of an item's files as an input, under the same name. */
  public String pattern(WorkItem item, Found file) {
    if (!file.template.isEmpty()) {
      return file.template;
    }
    return (file.inWorkdir ? workdir : "") + "{" + (columns ? column(item, file.column) : "") + "}";
  }

  private static String column(WorkItem item, int at) {
    Columns row = Columns.of(item.body());
    String name = row.names().isEmpty() ? "" : row.names().get(at);
    return PLAIN_COLUMN.matcher(name).matches() && row.indexOf(name) == at
        ? name
        : Integer.toString(at + 1);
  }

  private static String expand(Function<ReplacementValues, List<Bytes>> template, WorkItem item) {
    try {
      List<Bytes> names = template.apply(new ReplacementValues(item.body(), item.index(), 1));
      return names.size() == 1 ? names.get(0).latin1() : "";
    } catch (GleanerException lacksColumn) {
      return "";
    }
  }

  private static Optional<Found> find(String folder, Bytes value, int column) {
    if (value.size() == 0 || value.size() > MAX_PATH_BYTES) {
      return Optional.empty();
    }
    Optional<Found> inWorkdir =
        folder.isEmpty() || value.array()[0] == '/'
            ? Optional.empty()
            : ifRegular(Bytes.latin1(folder + value.latin1()), column, /* inWorkdir= */ true);
    return inWorkdir.or(() -> ifRegular(value, column, /* inWorkdir= */ false));
  }

  private static Optional<Found> ifRegular(Bytes name, int column, boolean inWorkdir) {
    if (name.size() == 0 || name.latin1().indexOf('\0') >= 0) {
      return Optional.empty();
    }
    Path path = RawPath.of(name);
    return Files.isRegularFile(path)
        ? Optional.of(new Found(name, path, column, inWorkdir, ""))
        : Optional.empty();
  }
}
