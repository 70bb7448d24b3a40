package io.gleaner.coordinator.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** The Jobs whose state folders are damaged. */
enum Scenario {
  /** Refreshed twice from a table, with output files, a large output and a table of results. */
  REFRESHED,
  /** Updated twice from a pipe. */
  UPDATED,
  /** Run once with a sorted list, of which one item has failed. */
  SORTED;

  /** The item whose input is edited before a refresh. */
  static final String EDITED = "b";

  static final String TABLE = "table.csv";

  /** Runs the Job's history. */
  void build(Workspace space) throws IOException, InterruptedException, TimeoutException {
    space.add("a", EDITED, this == SORTED ? Workspace.FAILING : Workspace.LARGE, "c");
    if (this != SORTED) {
      runSoundly(space);
      space.add("d");
      if (this == REFRESHED) {
        space.editInput("a");
      }
      runSoundly(space);
    }
    space.add("e", "f");
    runSoundly(space);
  }

  private void runSoundly(Workspace space)
      throws IOException, InterruptedException, TimeoutException {
    Outcome outcome = repeat(space);
    assertThat(outcome.code()).as("%s: %s", this, outcome.err()).isEqualTo(verdict());
  }

  /** Returns the exit code of a run that reaches the end of the Job. */
  int verdict() {
    return this == SORTED ? 3 : 0;
  }

  /** Runs the Job's own command. */
  Outcome repeat(Workspace space) throws IOException, InterruptedException, TimeoutException {
    return switch (this) {
      case REFRESHED -> refresh(space);
      case UPDATED -> run(space, List.of("--update"));
      case SORTED -> run(space, List.of());
    };
  }

  Outcome refresh(Workspace space, String... more)
      throws IOException, InterruptedException, TimeoutException {
    List<String> options = new ArrayList<>(List.of("--refresh", "--when-newer", input()));
    options.addAll(List.of(more));
    return run(space, options);
  }

  private String input() {
    return this == REFRESHED ? "{input}" : "{}";
  }

  private Outcome run(Workspace space, List<String> options)
      throws IOException, InterruptedException, TimeoutException {
    List<String> words =
        new ArrayList<>(List.of("run", "--job", Workspace.JOB, "-p1", "-k", "--max-attempts=1"));
    words.addAll(options);
    String list =
        space.items().stream()
            .map(item -> (this == REFRESHED ? item + "," : "") + space.file(item) + "\n")
            .collect(Collectors.joining());
    if (this == REFRESHED) {
      words.add("--csv=" + Files.writeString(space.file("list.csv"), "name,input\n" + list));
      words.add("--key=name");
      words.add("--output=" + space.file("made") + "/{name}");
      words.add("--results=" + space.file(TABLE));
    } else if (this == SORTED) {
      words.add("--arg-file=" + Files.writeString(space.file("list"), list));
      words.add("--largest-first={}");
    }
    words.addAll(List.of("--", space.script().toString(), input()));
    if (this == REFRESHED) {
      words.add("{output}");
    }
    return space.gleaner(this == UPDATED ? list : "", words);
  }
}
