package io.gleaner.worker.cli;

import io.gleaner.failure.GleanerException;
import io.gleaner.failure.HostException;
import io.gleaner.item.Bytes;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.UserShell;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.choice.ProcessChoice;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.ProgramSearch;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Refuses a script whose first program is missing on this machine. One such machine among several
 * would otherwise fail items faster than the others can run them, and use up their attempts.
 */
final class ScriptCheck {
  /** Matches a script's first word if it is a plain name and does not define a function. */
  private static final Pattern FIRST_WORD =
      Pattern.compile("\\s*([\\w./][\\w./+-]*)\\s+(?![\\s(])");

  private ScriptCheck() {}

  /** Returns a choice that checks the script last, when any files sent for it have arrived. */
  static ProcessChoice after(ProcessChoice choice, HandlerSettings settings, List<Bytes> command) {
    return (worker, guard, err, streams, outputs) -> {
      Handler handler = choice.open(worker, guard, err, streams, outputs);
      try {
        check(settings, command.stream().map(Bytes::text).collect(Collectors.joining(" ")));
        return handler;
      } catch (GleanerException e) {
        handler.close();
        throw e;
      }
    };
  }

  private static void check(HandlerSettings settings, String script) {
    Matcher start = FIRST_WORD.matcher(script + " ");
    // A script with || may expect its first program to be missing.
    if (!settings.style().shell()
        || settings.usesContainer()
        || !start.lookingAt()
        || script.contains("||")) {
      return;
    }
    String program = start.group(1);
    boolean mayBeElsewhere =
        program.contains("/")
            && (settings.style().workdir() != null
                || (!settings.send().isEmpty()
                    && (program.startsWith("/") || program.contains(".."))));
    if (!mayBeElsewhere
        && !program.contains(settings.style().item())
        && !isKnown(program, script)) {
      throw new HostException(
          ProgramSearch.causeOfMissing(program),
          program.contains("/")
              ? "the command %s does not exist or is not executable".formatted(program)
              : "there is no command %s in PATH (%s)"
                  .formatted(program, Environment.ofThisProcess().toMap().get("PATH")));
    }
  }

  /** Asks the shell itself, which also knows its builtins, reserved words and functions. */
  private static boolean isKnown(String program, String script) {
    String shell = UserShell.choose(script, System.getenv());
    ProcessBuilder builder = new ProcessBuilder(shell, "-c", "command -v " + program);
    builder.environment().putAll(Environment.ofThisProcess().filter("PATH"::equals).toMap());
    ShortProgram.Result lookUp =
        ShortProgram.of(builder, Duration.ofSeconds(30)).uninterruptible().run();
    // If the shell gives no answer, the first item will show what is wrong with it.
    return lookUp.succeeded() || lookUp.end() != ShortProgram.End.EXITED;
  }
}
