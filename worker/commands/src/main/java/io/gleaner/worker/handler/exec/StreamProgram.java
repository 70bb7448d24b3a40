package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.item.PickledItem;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The program that a stream handler starts in each slot.
 *
 * @param file the executable
 * @param words the command line, in which placeholders are not expanded
 * @param mayBeShared whether all slots use one process if its function is a coroutine function
 */
public record StreamProgram(Bytes file, List<Bytes> words, Kind kind, boolean mayBeShared) {

  /**
   * The variable that carries runner.py. Unlike a temporary file, it cannot be cleaned away during
   * a long run, and it reaches an interpreter inside a container.
   */
  private static final String RUNNER = "GLEANER_PYTHON_RUNNER";

  /**
   * Before any import, the current folder, which is the empty entry of the path, moves to its end.
   */
  private static final String START_RUNNER =
      "import sys; sys.path.sort(key=lambda entry: not entry); "
          + "import os; exec(compile(os.environ.pop('"
          + RUNNER
          + "'), '<gleaner>', 'exec'))";

  /** Who wrote the program, and what its items are. */
  public enum Kind {
    /** The user's own program. */
    OWN,
    /** Gleaner's Python runner, with items as text. */
    PYTHON,
    /** Gleaner's Python runner, with the Python package's pickled items. */
    PICKLED
  }

  /** Returns the program for these settings. For Python, the command is only the interpreter. */
  public static StreamProgram of(Bytes file, List<Bytes> command, HandlerSettings settings) {
    if (!settings.isPython()) {
      return new StreamProgram(file, command, Kind.OWN, /* mayBeShared= */ false);
    }
    String handler = Objects.requireNonNull(settings.handler());
    Stream<String> arguments =
        Stream.of("-u", "-c", START_RUNNER, handler, settings.columns() ? "json" : "text");
    return new StreamProgram(
        file,
        Stream.concat(command.stream(), arguments.map(Bytes::utf8)).toList(),
        PythonHandler.isPickled(handler) ? Kind.PICKLED : Kind.PYTHON,
        !needsProcessPerSlot(settings) && PythonHandler.mayBeCoroutine(handler));
  }

  /** Returns whether a setting gives each item something that only a whole process can have. */
  private static boolean needsProcessPerSlot(HandlerSettings settings) {
    return settings.resources().isStated()
        || settings.get(JobSettings.CHECKPOINTS)
        || settings.usesContainer()
        || settings.warnSignal() != null
        || settings.setup().variables().stream().anyMatch(variable -> variable.contains("{%}"));
  }

  /** Returns the program's name for a message. */
  String name() {
    return words.get(0).text();
  }

  /** Returns whether the program is Gleaner's Python runner. */
  boolean isRunner() {
    return kind != Kind.OWN;
  }

  /** Returns the environment entries that the program needs in order to start. */
  List<Bytes> variables() {
    return isRunner()
        ? List.of(Bytes.utf8(RUNNER + "=" + PackagedFile.text(StreamProgram.class, "runner.py")))
        : List.of();
  }

  /** Returns the environment entry that asks the runner whether its process can be shared. */
  static Bytes offerOfSharing() {
    return Bytes.utf8(
        "GLEANER_PYTHON_SHARING=" + PackagedFile.text(StreamProgram.class, "sharing.py"));
  }

  /** Returns the environment entry that makes the runner take a permit for each call sent ahead. */
  static Bytes permitsAt(Bytes address) {
    return Bytes.latin1("GLEANER_PYTHON_PERMITS=" + address.latin1());
  }

  /** Returns whether {@code --send-input} applies to an item. Most pickled items have no files. */
  boolean hasInputFiles(Bytes item) {
    return kind != Kind.PICKLED || !PickledItem.parse(item).files().isEmpty();
  }
}
