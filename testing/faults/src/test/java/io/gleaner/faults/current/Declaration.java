package io.gleaner.faults.current;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** One declaration of declarations.txt, which explains its own format. */
record Declaration(Effect effect, String reason, List<String> names, List<Trial> trials) {

  /** What a refresh does after a change. */
  enum Effect {
    RUNS,
    REFUSED,
    NOTICE,
    EXCUSED
  }

  /**
   * A script that runs a Job before and after a change.
   *
   * @param text what the second run must say, or only a title if it must say nothing
   */
  record Trial(Effect effect, String text, String script) {
    @Override
    public String toString() {
      return effect + " " + text;
    }
  }

  static List<Declaration> all() {
    return Stream.of(resource("declarations.txt").split("(?m)^== ", -1))
        .skip(1)
        .map(Declaration::parse)
        .toList();
  }

  private static Declaration parse(String text) {
    String[] parts = text.split("(?m)^-- ", -1);
    List<String> head = parts[0].lines().toList();
    String[] title = head.get(0).split(": ", 2);
    Effect effect = Effect.valueOf(title[0].toUpperCase(Locale.ROOT));
    return new Declaration(
        effect,
        title[1],
        head.stream().skip(1).flatMap(line -> Stream.of(line.split(" ", -1)).skip(1)).toList(),
        Stream.of(parts)
            .skip(1)
            .map(trial -> trial.split("\n", 2))
            .map(trial -> new Trial(effect, trial[0], trial[1]))
            .toList());
  }

  static String resource(String name) {
    try (InputStream in = Declaration.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
