package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sources on the command line, tables and columns: which arguments a command gets. */
public class SweepTest extends SweepCases {
  private static final CliContext NOTHING =
      new CliContext(Map.of(), InputStream.nullInputStream(), System.out, System.err);

  @ParameterizedTest
  @FieldSource("CASES")
  void commandsGetTheirArguments(String line) {
    String[] sides = line.split(" = ", -1);
    assertThat(arguments(words(sides[0], "--", "show"))).isEqualTo(sides[1]);
  }

  private String arguments(List<String> words) {
    Parsed parsed = parse(words);
    StringJoiner commands = new StringJoiner(" ");
    CommandWords command = parsed.work.words();
    try (ItemCursor items = parsed.items.read(NOTHING, bytes -> {})) {
      for (WorkItem item = items.next(); item != null; item = items.next()) {
        commands.add(
            command.expand(new ReplacementValues(item.body(), item.index(), 1)).stream()
                .skip(1)
                .map(word -> "[" + word.text() + "]")
                .collect(Collectors.joining()));
      }
    }
    return commands.toString();
  }

  private static Parsed parse(List<String> words) {
    Parsed parsed = new Parsed();
    new CommandLine(parsed).parseArgs(words.toArray(String[]::new));
    parsed.work.fit(parsed.items);
    return parsed;
  }

  @Command
  private static final class Parsed {
    @Mixin private final ItemOptions items = new ItemOptions();
    @Mixin private final WorkOptions work = new WorkOptions();
  }
}
