package io.gleaner.command;

import io.gleaner.command.ItemPath.Use;
import io.gleaner.shell.ShellCall;
import io.gleaner.shell.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A simple command with its words expanded, and what their positions suggest about them. */
final class Call {
  private static final Pattern OUTPUT_OPTION =
      Pattern.compile("-[oO]|--?(out|log|dest|cache)[\\w-]*|of");
  private static final Set<String> NOT_OPENING =
      Set.of("echo", "printf", "test", "[", "[[", "dirname", "basename");
  private static final Pattern ONLY_READING =
      Pattern.compile(
          "(z|bz|xz|zstd)?(cat|[ef]?grep)|wc|head|tail|cut|sort|paste|join|tac|jq|diff|cmp|cp|stat|file|(ck|md5|b2|sha\\d*)sum");
  private static final Set<String> WRITING_ALL = Set.of("mkdir", "touch", "rm", "truncate");
  private static final Set<String> WRITING_LAST = Set.of("cp", "mv", "ln", "rsync", "install");

  final List<ShellWord> words;
  final List<String> values;
  final Scope scope;

  /** The index of the program behind any wrappers. */
  final int start;

  /** That program's name without its folder, or an empty text. */
  final String program;

  /** Whether it runs its script in a Slurm job of its own, with that job's variables. */
  final boolean submitsJob;

  /** The index of the first word that names an interpreter other than a shell. */
  private final int interpreter;

  Call(List<ShellWord> typed, Scope scope) {
    List<ShellWord> words = typed.stream().flatMap(scope::split).toList();
    List<String> values = words.stream().map(scope::value).toList();
    this.words = words;
    this.values = values;
    this.scope = scope;
    this.start = ShellCall.programIndex(values);
    this.program = start < values.size() ? Names.base(values.get(start)) : "";
    this.submitsJob = values.stream().anyMatch(word -> Names.base(word).equals("sbatch"));
    this.interpreter =
        IntStream.range(start, values.size())
            .filter(at ->
                Language.ofProgram(values.get(at)).filter(it -> it != Language.SHELL).isPresent())
            .findFirst()
            .orElse(values.size());
  }

  /** Returns the first few words from an index on. */
  List<String> from(int index) {
    return values.subList(index, Math.min(values.size(), index + Scope.MAX_ARGUMENTS));
  }

  /** Returns the language in which an argument or a here-document may be a program. */
  Optional<Language> languageOf(int at) {
    return at > interpreter ? Language.ofProgram(values.get(interpreter)) : Optional.empty();
  }

  /** Returns whether an interpreter's argument names a module, as in {@code python -m NAME}. */
  boolean namesModule(int at) {
    return at > 0
        && at < values.size()
        && (values.get(at).startsWith("-M") || values.get(at - 1).matches("-[mr]"));
  }

  /** Returns whether a word names a file that the shell itself reads as code. */
  boolean sources(int at) {
    return at == start + 1 && (program.equals(".") || program.equals("source"));
  }

  /** Returns the language of the program that a word is the script of, whatever its name is. */
  @Nullable Language runnerOf(int at) {
    boolean isScript = at == start + 1 || (at > start + 1 && values.get(at - 1).equals("-f"));
    return sources(at)
        ? Language.SHELL
        : isScript ? Language.ofProgram(program).orElse(null) : null;
  }

  /** Returns what the program probably does with a word if that is a path. */
  Use useOf(int at) {
    return mayWrite(at)
        ? Use.PROBABLE_OUTPUT
        : NOT_OPENING.contains(program) ? Use.MENTIONED : Use.INPUT;
  }

  /** Returns whether the program is known to leave the file at a word as it is. */
  boolean onlyReads(int at) {
    return ONLY_READING.matcher(program).matches() && !mayWrite(at);
  }

  /** Returns whether a word is in a place where programs usually take a file to write. */
  private boolean mayWrite(int at) {
    return OUTPUT_OPTION.matcher(values.get(at).split("=", 2)[0]).matches()
        || (at > 0 && OUTPUT_OPTION.matcher(values.get(at - 1)).matches())
        || WRITING_ALL.contains(program)
        || (WRITING_LAST.contains(program) && at == values.size() - 1);
  }
}
