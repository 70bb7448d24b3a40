package io.gleaner.simulation.history;

import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes the edits of a history. Cells have few values, so that rows often collide and return. */
final class Editor {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g", "h");
  private static final List<String> LEVELS = List.of("low", "high");
  private static final List<String> READS = List.of("r1", "r2", "r3", "r4");
  private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

  private final Project project;
  private final Consumer<String> outputLost;
  private final List<Sheet> earlier = new ArrayList<>();

  /** Versions have equally many digits, so that only its time gives a replaced file away. */
  private int version = 100;

  /**
   * Writes the project's first files.
   *
   * @param outputLost receives the name of each sample whose output is replaced or deleted
   */
  Editor(Project project, Consumer<String> outputLost) {
    this.project = project;
    this.outputLost = outputLost;
    project.setScript(nextVersion());
    project.setWrapper(nextVersion());
    project.setSurrounding(Project.VARIABLE, nextVersion());
    project.setSurrounding(Project.COMMON_FILE, nextVersion());
    project.setSheet(
        Sheet.EMPTY.withRows(rows ->
            IntStream.range(0, 4)
                .forEach(i -> rows.add(row(NAMES.get(i), LEVELS.get(i % 2), READS.get(i % 3))))));
    earlier.add(project.sheet());
    Stream.concat(LEVELS.stream(), READS.stream())
        .forEach(it -> replaceInput(project.input(it), false));
  }

  /** Makes an edit, and returns its details. */
  String apply(History.Edit edit, Random random) {
    Sheet sheet = project.sheet();
    int size = sheet.rows().size();
    int row = random.nextInt(size);
    int place = random.nextInt(size + 1);
    Sample sample = sheet.samples().get(row);
    List<String> inputs = project.inputsOf(sample);
    String input = inputs.isEmpty() ? "in/unused" : pick(inputs, random);
    return switch (edit) {
      case ADD_ROW ->
          save(
              sheet.withRows(rows ->
                  rows.add(
                      place, row(pick(NAMES, random), pick(LEVELS, random), pick(READS, random)))));
      case REMOVE_ROW -> save(size == 1 ? sheet : sheet.withRows(rows -> rows.remove(row)));
      case DUPLICATE_ROW -> save(sheet.withRows(rows -> rows.add(place, rows.get(row))));
      case REORDER_ROWS -> save(sheet.withRows(rows -> Collections.shuffle(rows, random)));
      case EDIT_USED_CELL -> save(editUsedCell(row, random));
      case EDIT_UNUSED_CELL -> save(sheet.withCell(row, "memory", ++version + "M"));
      case REVERT_LIST -> save(earlier.get(Math.max(0, earlier.size() - 1 - random.nextInt(3))));
      case ADD_COLUMN ->
          save(sheet.withColumns(all -> all.add(place % all.size(), "note" + all.size())));
      case REORDER_COLUMNS -> save(sheet.withColumns(all -> Collections.shuffle(all, random)));
      case REPLACE_INPUT -> replaceInput(input, random.nextBoolean());
      case DELETE_INPUT -> delete(input);
      case ADD_HIDDEN_INPUT ->
          write((Files.isDirectory(project.path(input)) ? input : "in") + "/.cache/" + version);
      case REPLACE_OUTPUT, DELETE_OUTPUT -> {
        outputLost.accept(sample.name());
        String output = Project.output(sample.name());
        yield edit == History.Edit.DELETE_OUTPUT ? delete(output) : write(output);
      }
      case EDIT_SCRIPT -> {
        project.setScript(nextVersion());
        yield project.script();
      }
      case EDIT_SCRIPT_IN_PATH -> {
        project.setWrapper(nextVersion());
        yield project.script();
      }
      case CHANGE_VARIABLE, CHANGE_COMMON_FILE -> {
        project.setSurrounding(
            edit == History.Edit.CHANGE_VARIABLE ? Project.VARIABLE : Project.COMMON_FILE,
            nextVersion());
        yield "v" + version;
      }
      case MAKE_ITEM_FAIL -> write("broken/" + sample.name());
      case REPAIR -> repair();
    };
  }

  /**
   * Removes every reason for which a listed item would fail, and returns the inputs that it made.
   */
  String repair() {
    Project.delete(project.path("broken"));
    return project.sheet().samples().stream()
        .flatMap(it -> project.inputsOf(it).stream())
        .filter(input -> Files.notExists(project.path(input)))
        .map(input -> replaceInput(input, false))
        .collect(Collectors.joining(", "));
  }

  /** Keeps only the first row of each name, and returns the new list. */
  String removeRepeatedNames() {
    Set<String> seen = new HashSet<>();
    project.setSheet(
        project
            .sheet()
            .withRows(rows -> rows.removeIf(row -> !seen.add(row.getOrDefault("name", "")))));
    return list();
  }

  String list() {
    return project.sheet().csv().strip().replace("\n", " | ");
  }

  private Sheet editUsedCell(int row, Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> project.sheet().withCell(row, "reads", "mistyped");
      case 1 -> project.sheet().withCell(row, "name", pick(NAMES, random));
      case 2, 3, 4 -> project.sheet().withCell(row, "level", pick(LEVELS, random));
      default -> project.sheet().withCell(row, "reads", pick(READS, random));
    };
  }

  private String save(Sheet next) {
    earlier.add(project.sheet());
    project.setSheet(next);
    return list();
  }

  private String replaceInput(String input, boolean older) {
    project.setInput(input, nextVersion(), older ? LONG_AGO.minusSeconds(version) : Instant.now());
    return input + " v" + version + (older ? ", with an older time" : "");
  }

  private String write(String file) {
    project.write(file, nextVersion());
    return file;
  }

  private String delete(String file) {
    Project.delete(project.path(file));
    return file;
  }

  private String nextVersion() {
    return "v" + ++version;
  }

  private static Map<String, String> row(String name, String level, String reads) {
    return Map.of("name", name, "level", level, "reads", reads, "memory", "100M");
  }

  private static String pick(List<String> values, Random random) {
    return values.get(random.nextInt(values.size()));
  }
}
