package io.gleaner.worker.handler.exec;

import io.gleaner.shell.ScriptOutline;
import io.gleaner.shell.ScriptOutline.Ending;
import io.gleaner.shell.ScriptOutline.Handling;
import io.gleaner.shell.ScriptOutline.Pipe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How {@link PipeWatch} gets the exit codes of a script's last pipe.
 *
 * @param outline the script, which has a pipe in its main shell
 */
record PipeShape(Method method, ScriptOutline outline) {
  /** These builtins could skip a line after the script, or trace it. */
  private static final Set<String> BARS_SUFFIX = Set.of("exit", "set", "trap");

  /** A script with one of these words decides for itself what the codes mean. */
  private static final Pattern READS_CODES = Pattern.compile("pipefail|PIPESTATUS|pipestatus");

  /** The ways to read the codes. All but the last need bash. */
  enum Method {
    /** A line after the script. It costs the least. */
    SUFFIX,
    /**
     * A trap before each command. Without one for its exit, bash still lets a plain command at the
     * script's end replace it, so that this program gets the time to handle a signal.
     */
    DEBUG_TRAP,
    DEBUG_AND_EXIT_TRAPS,
    /** A subshell around each command of the last pipe. It costs a process for each. */
    SUBSHELLS
  }

  /** Returns the shape of a script, or null if its codes cannot or need not be read. */
  static @Nullable PipeShape of(String script, boolean inBash) {
    ScriptOutline outline = ScriptOutline.of(script).orElse(null);
    if (outline == null || outline.pipes().isEmpty() || READS_CODES.matcher(script).find()) {
      return null;
    }
    boolean endsWithPipe =
        outline.ending() == Ending.PIPE
            || (outline.ending() == Ending.PIPE_IN_COMPOUND_COMMAND && outline.hasLoop());
    if (inBash
        && endsWithPipe
        && !outline.hasHereDocument()
        && !script.stripTrailing().endsWith("\\")
        && Collections.disjoint(outline.programs(), BARS_SUFFIX)) {
      return new PipeShape(Method.SUFFIX, outline);
    }
    // A trap before each command would slow a loop many times over.
    if (inBash && !outline.hasLoop()) {
      boolean endsPlainly = outline.ending() == Ending.SIMPLE_COMMAND;
      return new PipeShape(endsPlainly ? Method.DEBUG_TRAP : Method.DEBUG_AND_EXIT_TRAPS, outline);
    }
    // Subshells do not report the last code, which would tell whether a test has seen the failure.
    PipeShape shape = new PipeShape(Method.SUBSHELLS, outline);
    return shape.lastPipe().handling() == Handling.NONE && !outline.hasHereDocument()
        ? shape
        : null;
  }

  Pipe lastPipe() {
    return outline.pipes().getLast();
  }

  /** Returns the pipes of this length that may have been the last to run, from the end. */
  List<Pipe> pipesOfLength(int length) {
    if (method == Method.SUBSHELLS) {
      return List.of(lastPipe());
    }
    List<Pipe> found = new ArrayList<>();
    for (Pipe pipe : outline.pipes()) {
      if (pipe.stages().size() == length) {
        if (!pipe.mayBeSkipped()) {
          found.clear();
        }
        found.add(0, pipe);
      }
    }
    return found;
  }
}
