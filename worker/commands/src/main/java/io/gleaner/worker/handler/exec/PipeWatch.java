package io.gleaner.worker.handler.exec;

import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.platform.KernelFiles;
import io.gleaner.shell.ScriptOutline.Stage;
import io.gleaner.shell.ShellCall;
import io.gleaner.shell.ShellScript;
import io.gleaner.worker.handler.exec.PipeShape.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Has the shell of one attempt report the exit codes of its last pipe. The command does the same
 * and has the same exit code, although it can see the watch, as with {@code trap -p}. Closing the
 * watch deletes the report.
 *
 * @param words the command to start
 * @param variables what the words need in their environment
 * @param file where the shell reports codes other than 0, or null if it is not asked to
 */
record PipeWatch(
    List<Bytes> words, List<Bytes> variables, @Nullable OwnPath file, @Nullable PipeShape shape)
    implements AutoCloseable {
  private static final String VARIABLE = "GLEANER_PIPE_WATCH";

  /** The traps come in a variable, because the shell quotes the script in its syntax errors. */
  private static final String PREFIX = "{ eval \"$" + VARIABLE + "\"; } 2>/dev/null";

  private static final String TRAPS =
      PackagedFile.text(PipeWatch.class, "pipe-watch.sh")
          .lines()
          .filter(line -> !line.strip().startsWith("#"))
          .collect(Collectors.joining("\n"));

  /** The name of the file comes between these two. */
  private static final String SUFFIX_START =
      "\ncase $?${PIPESTATUS[*]} in *[1-9]*) set -- \"$?\" \"${PIPESTATUS[@]}\"; builtin echo \"${@:2}\" 2>/dev/null >|";

  private static final String SUFFIX_END = " || :; exit \"$1\"; esac";

  /** The exit trap of a subshell, which adds its position in the pipe and its code to the file. */
  private static final String SUBSHELL_TRAP =
      "{ set -- $?; [ \"$1\" = 0 ] || echo %s:\"$1\" >>%s || :; } 2>/dev/null";

  /** Leaves room for the additions, because Linux rejects an argument of 128 KiB. */
  private static final int MAX_SCRIPT_BYTES = 120_000;

  private static final Pattern CODE = Pattern.compile("\\d{1,3}");
  private static final Pattern POSITION_AND_CODE = Pattern.compile("(\\d{1,4}):(\\d{1,3})");
  private static final Pattern REDIRECTED_OUTPUT = Pattern.compile("(?<!2|2>)>");

  /**
   * Prepares an attempt. Its words stay as they are unless they give a shell a script with a pipe.
   *
   * @param isBash whether the first word starts bash, if it starts a shell
   * @param report names a file that does not exist yet, and that the command can write
   */
  static PipeWatch of(List<Bytes> words, boolean isBash, Supplier<OwnPath> report) {
    int at = scriptIndex(words);
    String script = at < 0 ? "" : words.get(at).latin1();
    PipeShape shape =
        script.indexOf('|') < 0 || script.length() > MAX_SCRIPT_BYTES
            ? null
            : PipeShape.of(script, isBash);
    if (shape == null) {
      return new PipeWatch(words, List.of(), null, null);
    }
    OwnPath file = report.get();
    String name = ShellScript.quote(RawPath.name(file.path()).latin1());
    List<Bytes> watched = new ArrayList<>(words);
    if (shape.method() == Method.SUBSHELLS) {
      boolean isZsh = words.get(0).latin1().contains("zsh");
      watched.set(at, Bytes.latin1(withSubshells(script, shape.lastPipe().stages(), name, isZsh)));
      return new PipeWatch(watched, List.of(), file, shape);
    }
    // An option such as -x would show the suffix.
    if (shape.method() == Method.SUFFIX && PipeShell.hasPlainOptions(words.subList(1, at))) {
      watched.set(at, Bytes.latin1(script + SUFFIX_START + name + SUFFIX_END));
      return new PipeWatch(watched, List.of(), file, shape);
    }
    // Only behind && does bash still let the last program of a list such as "a | b && c" replace
    // it. A list that is put into the background would take the traps with it.
    String joint = shape.outline().hasBackgroundCommand() ? "; " : " && ";
    watched.set(at, Bytes.latin1(PREFIX + joint + script));
    String events = shape.method() == Method.DEBUG_TRAP ? "DEBUG" : "DEBUG EXIT";
    String variable =
        "%s=_gleaner_file=%s _gleaner_events='%s'\n%s".formatted(VARIABLE, name, events, TRAPS);
    return new PipeWatch(watched, List.of(Bytes.latin1(variable)), file, shape);
  }

  private static int scriptIndex(List<Bytes> words) {
    if (words.size() < 3 || !ShellCall.isShell(words.get(0).latin1())) {
      return -1;
    }
    return ShellCall.scriptIndex(words.stream().map(Bytes::latin1).toList());
  }

  private static String withSubshells(
      String script, List<Stage> stages, String file, boolean isZsh) {
    StringBuilder changed = new StringBuilder(script);
    for (int at = stages.size() - 2; at >= 0; at--) {
      Stage stage = stages.get(at);
      // Setting the trap changes $?, and zsh sends a redirected output to the pipe as well.
      if (!stage.text().contains("$?")
          && !(isZsh && REDIRECTED_OUTPUT.matcher(stage.text()).find())) {
        String trap = ShellScript.quote(SUBSHELL_TRAP.formatted(at, file));
        changed.insert(stage.start() + stage.text().length(), ") ");
        changed.insert(stage.start(), "(trap " + trap + " EXIT; ");
      }
    }
    return changed.toString();
  }

  /**
   * Returns the failure that the pipe has hidden, if any. Call it once the command has succeeded.
   *
   * @param errors the end of the attempt's standard error
   */
  Optional<PipeVerdict.Failure> failure(String errors) {
    if (file == null || shape == null || !file.path().toFile().exists()) {
      return Optional.empty();
    }
    List<Integer> codes = codesIn(KernelFiles.read(file.path()), shape);
    return PipeVerdict.of(shape.pipesOfLength(codes.size()), codes, errors);
  }

  private static List<Integer> codesIn(String report, PipeShape shape) {
    if (shape.method() != Method.SUBSHELLS) {
      return CODE.matcher(report).results().map(it -> Integer.valueOf(it.group())).toList();
    }
    List<Integer> codes = new ArrayList<>(Collections.nCopies(shape.lastPipe().stages().size(), 0));
    POSITION_AND_CODE
        .matcher(report)
        .results()
        .filter(it -> Integer.parseInt(it.group(1)) < codes.size())
        .forEach(it -> codes.set(Integer.parseInt(it.group(1)), Integer.valueOf(it.group(2))));
    return codes;
  }

  @Override
  public void close() {
    if (file != null && file.path().toFile().exists()) {
      file.deleteQuietly();
    }
  }
}
