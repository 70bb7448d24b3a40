package io.gleaner.command;

import io.gleaner.command.Code.Origin;
import io.gleaner.command.FileFinder.Found;
import io.gleaner.command.ItemPath.Use;
import io.gleaner.shell.ShellCall;
import io.gleaner.shell.ShellScript;
import io.gleaner.shell.ShellSyntax;
import io.gleaner.shell.ShellWord;
import io.gleaner.shell.SimpleCommand;
import io.gleaner.shell.SimpleCommand.Redirection;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Goes through the commands of one shell text, and takes each word for a possible name. */
final class ShellReader {
  private static final Pattern THIS_FOLDER =
      Pattern.compile("\\$\\(pwd\\)|`pwd`|\\$PWD\\b|\\$\\{PWD}");
  private static final Pattern OUTPUT_OPTION =
      Pattern.compile("(?s)(-[oO]|--?(out|log|dest|cache)[\\w-]*|of)(=.*)?");
  private static final Set<String> WRITING_ALL = Set.of("mkdir", "touch", "rm", "truncate");
  private static final Set<String> WRITING_LAST = Set.of("cp", "mv", "ln", "rsync", "install");
  private static final Set<String> SOURCING = Set.of(".", "source");

  private final CommandReader reader;
  private final CodeDraft code;
  private final Map<String, Scope> scopes = new HashMap<>();

  /**
   * A simple command with its words expanded.
   *
   * @param start the index of the program behind any wrappers
   */
  private record Call(List<ShellWord> words, List<String> values, int start, Scope scope) {
    String program() {
      return start < values.size() ? Names.base(values.get(start)) : "";
    }

    List<String> from(int index) {
      return values.subList(index, values.size());
    }

    /** Such a command runs its script in a job of its own, with that job's variables. */
    boolean submitsJob() {
      return values.stream().anyMatch(word -> Names.base(word).equals("sbatch"));
    }

    /** Returns the language of the last interpreter among the words before an index. */
    Optional<Language> interpreterBefore(int index) {
      for (int at = index - 1; at >= start; at--) {
        Optional<Language> language = Language.ofProgram(values.get(at));
        if (language.isPresent()) {
          return language;
        }
      }
      return Optional.empty();
    }
  }

  ShellReader(CommandReader reader, CodeDraft code) {
    this.reader = reader;
    this.code = code;
  }

  void read(String text, Scope scope) {
    scopes.put("0/", scope);
    Optional<List<SimpleCommand>> whole = ShellSyntax.parseWhole(text);
    whole.orElseGet(() -> ShellSyntax.parse(text)).forEach(this::read);
    if (whole.isEmpty()) {
      reader.readLoosely(text, Language.SHELL, scope, code);
    }
  }

  private Scope scopeOf(String subshell) {
    Scope scope = scopes.get(subshell);
    if (scope == null) {
      int end = subshell.lastIndexOf('/', subshell.length() - 2);
      scope = scopeOf(end < 0 ? "0/" : subshell.substring(0, end + 1)).subshell();
      scopes.put(subshell, scope);
    }
    return scope;
  }

  private void read(SimpleCommand command) {
    Scope scope = scopeOf(command.subshell());
    List<String> values = command.words().stream().map(scope::value).toList();
    Call call = new Call(command.words(), values, ShellCall.programIndex(values), scope);
    for (ShellWord assignment : command.assignments()) {
      code.addVariables(assignment, "");
      addName(call, -1, assignment.text(), scope.value(assignment), Use.INPUT);
      assign(assignment, scope);
    }
    command.words().subList(0, call.start).forEach(word -> assign(word, scope));
    command.redirections().forEach(redirection -> redirect(call, redirection));
    command.words().forEach(word -> code.addVariables(word, call.program()));
    if (!values.isEmpty()) {
      code.calls.add(values);
    }
    Stream.of(
            command.assignments().stream(),
            command.words().stream(),
            command.redirections().stream().map(Redirection::target))
        .flatMap(some -> some)
        .forEach(word -> addUnexpanded(word, scope));
    int script = readNestedScript(call);
    for (int at = 0; at < values.size(); at++) {
      if (at != script) {
        addArgument(call, at);
      }
    }
    followBuiltin(call);
  }

  /** A variable may have another value than it seems to, so what comes before it counts too. */
  private void addUnexpanded(ShellWord word, Scope scope) {
    if (!word.expansions().isEmpty()) {
      LooseScan.parts(word.text()).stream()
          .filter(part -> part.contains("/"))
          .forEach(part -> reader.addPath(part, scope, code));
    }
  }

  private void assign(ShellWord word, Scope scope) {
    if (ShellScript.isAssignment(word.text())) {
      String[] parts = scope.value(word).split("=", 2);
      scope.assign(parts[0], parts[parts.length - 1]);
      if (word.expansions().stream()
          .noneMatch(it -> it.matches("(?s)\\$\\{?" + word.text().split("=", 2)[0] + "\\b.*"))) {
        code.assigned.add(parts[0]);
      }
    }
  }

  private void redirect(Call call, Redirection redirection) {
    ShellWord target = redirection.target();
    String value = call.scope.value(target);
    code.addVariables(target, redirection.isText() ? call.program() : "");
    if (redirection.writes()) {
      boolean isOutput = redirection.operator().matches("[1&]?>[|&]?");
      addTarget(target.text(), value, isOutput ? Use.OUTPUT : Use.LOG, call.scope);
    } else if (!redirection.isText()) {
      addName(call, -1, target.text(), value, Use.INPUT);
    } else if (ShellCall.isShell(call.program())) {
      reader.readShell(value, call.scope.subshell(), code);
    } else {
      addText(call, call.values.size(), target.text(), value, Use.INPUT);
    }
  }

  private void addTarget(String typed, String value, Use use, Scope scope) {
    String name = code.addWord(typed, value, scope);
    String path = Names.join(scope.folder(), name);
    reader.addPath(name, scope, code);
    if (code.origin != Origin.INSTALLED) {
      reader.finder.addWritten(path);
      reader.addItemPath(path, use);
    }
  }

  /**
   * Reads the script of {@code sh -c}, {@code eval} or {@code trap}, and returns its index or -1.
   */
  private int readNestedScript(Call call) {
    int script = call.submitsJob() ? -1 : ShellCall.scriptIndex(call.values);
    if (script >= 0) {
      reader.readShell(call.values.get(script), call.scope.called(call.from(script + 1)), code);
    } else if (call.program().equals("eval") || call.program().equals("trap")) {
      reader.readShell(String.join(" ", call.from(call.start + 1)), call.scope.subshell(), code);
    }
    return script;
  }

  private void followBuiltin(Call call) {
    List<String> operands =
        call.values.stream().skip(call.start + 1L).filter(it -> !it.matches("-.+")).toList();
    switch (operands.isEmpty() ? "" : call.program()) {
      case "cd", "pushd" -> {
        code.usesHome |= operands.get(0).equals("~");
        call.scope.enter(call.scope.withHome(operands.get(0)));
      }
      case "for" -> forget(operands.subList(0, 1), call.scope);
      case "read" -> forget(operands, call.scope);
      default -> {}
    }
    if (call.program().equals("popd")) {
      call.scope.enter("-");
    }
  }

  private void forget(List<String> variables, Scope scope) {
    code.assigned.addAll(variables);
    variables.forEach(name -> scope.assign(name, String.valueOf(Names.UNKNOWN)));
  }

  private void addArgument(Call call, int at) {
    String typed = call.words.get(at).text();
    String value = call.values.get(at);
    if (call.program().equals("tee") && at > call.start && !value.startsWith("-")) {
      boolean appends = call.values.contains("-a") || call.values.contains("--append");
      addTarget(typed, value, appends ? Use.LOG : Use.OUTPUT, call.scope);
      return;
    }
    reader.readFunction(call.from(at), call.scope, code);
    if (code.origin != Origin.INSTALLED) {
      if (code.isCommand() && at > 0 && call.values.get(at - 1).equals("-m")) {
        reader.finder.addModule(value, call.scope).ifPresent(file -> follow(call, at, file));
      }
      if (value.startsWith("-I") || value.startsWith("-L")) {
        reader.searchIn(value.substring(2), call.scope);
      }
      if (at == call.start && Language.ofProgram(value).equals(Optional.of(Language.MAKE))) {
        reader.searchFrom(code.folder, call.scope);
        reader.search.addLanguage(Language.MAKE);
      }
    }
    boolean mayBeWritten =
        OUTPUT_OPTION.matcher(value).matches()
            || (at > 0
                && OUTPUT_OPTION.matcher(call.values.get(at - 1)).matches()
                && !call.values.get(at - 1).contains("="))
            || WRITING_ALL.contains(call.program())
            || (WRITING_LAST.contains(call.program()) && at == call.values.size() - 1);
    addName(call, at, typed, value, mayBeWritten ? Use.PROBABLE_OUTPUT : Use.INPUT);
  }

  /** Adds a word, what follows its equals sign or at sign, and the names inside it. */
  private void addName(Call call, int at, String typed, String value, Use use) {
    boolean isOption = value.startsWith("-") || at < 0;
    if (!(isOption && value.contains("="))) {
      lookUp(call, at, typed, code.addWord(typed, value, call.scope), use);
    }
    for (char sign : new char[] {'=', '@'}) {
      if (sign == '=' ? value.indexOf(sign) > 0 : value.indexOf(sign) >= 0) {
        String rest = typed.substring(typed.indexOf(sign) + 1);
        String restOfValue = value.substring(value.indexOf(sign) + 1);
        lookUp(call, at, rest, code.addWord(rest, restOfValue, call.scope), use);
      }
    }
    addText(call, at, typed, value, use);
  }

  /** Adds the names inside a word, which may be a program in another language. */
  private void addText(Call call, int at, String typed, String value, Use use) {
    Set<String> parts = LooseScan.parts(value);
    if (!parts.contains(value)) {
      LooseScan.writtenNames(value).forEach(reader.finder::addProbablyWritten);
      for (String part : parts) {
        String name = code.addLoosePart(part, typed, call.scope, reader.project);
        lookUp(call, -1, part, name, use);
      }
    }
    if (call.submitsJob() || code.origin == Origin.INSTALLED) {
      return;
    }
    code.uses.addAll(LooseScan.variables(value, /* isShell= */ false));
    Optional<Language> language = call.interpreterBefore(at).filter(it -> it != Language.SHELL);
    if (language.isPresent() && isCode(call, at, parts.contains(value))) {
      reader.searchFrom(code.folder, call.scope);
      reader.readLoosely(value.replaceFirst("^-[Mm]", ""), language.get(), call.scope, code);
    } else if (!code.isCommand()) {
      reader.search.addNames(LooseScan.words(value), /* mayBeData= */ true);
      reader.search.addNames(List.of(value.split("/", -1)), /* mayBeData= */ true);
      reader.searchUpwards(value, code);
    }
  }

  /** Returns whether an interpreter's argument may be a program or the name of a module. */
  private static boolean isCode(Call call, int at, boolean isOnePart) {
    return !isOnePart
        || (at > 0
            && at < call.values.size()
            && (call.values.get(at).startsWith("-M") || call.values.get(at - 1).matches("-[mr]")));
  }

  /**
   * Looks up a name.
   *
   * @param at the index of the word that it ends, or -1 if it is no argument of its own
   */
  private void lookUp(Call call, int at, String typed, String name, Use use) {
    if (name.isEmpty() || name.length() > Names.MAX_LENGTH) {
      return;
    }
    Scope scope = call.scope;
    if (code.isCommand() || name.contains("/")) {
      reader.addPath(name, scope, code);
    }
    if (code.origin == Origin.INSTALLED) {
      return;
    }
    boolean isProgram = at >= 0 && at <= call.start;
    if (!name.startsWith("-") && (!isProgram || name.contains("/") || Placeholders.areIn(name))) {
      reader.addItemPath(Names.join(scope.folder(), name), use);
    }
    if (use == Use.PROBABLE_OUTPUT) {
      reader.finder.addProbablyWritten(name);
    }
    if (!Names.isFixed(name)) {
      return;
    }
    if (code.isCommand()) {
      String key = THIS_FOLDER.matcher(typed).replaceAll(".");
      reader.finder.addWord(key, name, scope).forEach(file -> follow(call, at, file));
    } else if (isProgram || name.contains("/") || name.contains(".") || runBy(call, at) != null) {
      boolean mayBeProgram = isProgram || Language.ofFile(name).isPresent();
      reader.finder.addMention(name, scope, mayBeProgram).ifPresent(file -> follow(call, at, file));
      if (at >= 0 && scope.folder().isEmpty()) {
        reader.finder.addMissing(name, name);
      }
    }
    if (at >= 0 && !isProgram && (code.isCommand() || name.contains("/"))) {
      reader.searchIn(name, scope);
    }
    if (at >= 0 && Language.ofFile(name).isPresent() && hasWildcard(call.words.get(at))) {
      followMatches(reader.project.absolute(Names.join(scope.folder(), name)), scope);
    }
  }

  private static boolean hasWildcard(ShellWord word) {
    return word.source().replaceAll("\"[^\"]*\"|'[^']*'", "").contains("*");
  }

  private void followMatches(String pattern, Scope scope) {
    for (Path path :
        Names.isFixed(pattern) ? new Wildcards(false).expand(pattern) : List.<Path>of()) {
      reader
          .finder
          .addMention(reader.project.absolute(reader.project.nameOf(path)), scope, false)
          .ifPresent(file -> reader.follow(file, Origin.GUESSED, scope, List.of(), null));
    }
  }

  private void follow(Call call, int at, Found file) {
    boolean isSourced = at == call.start + 1 && SOURCING.contains(call.program());
    Origin origin = code.isCommand() ? Origin.NAMED : Origin.CALLED;
    if (isSourced && !reader.project.contains(file.path().normalize())) {
      // Such a file sets up an environment, as ~/.bashrc does.
      origin = Origin.INSTALLED;
    } else if (call.submitsJob() || code.origin == Origin.GUESSED) {
      origin = Origin.GUESSED;
    }
    List<String> arguments = at < 0 ? List.of() : call.from(at + 1);
    Scope scope = isSourced ? call.scope.sourcing() : call.scope;
    reader.follow(file, origin, scope, arguments, runBy(call, at));
  }

  /** Returns the language of the program that a word is the script of, whatever its name is. */
  private static @Nullable Language runBy(Call call, int at) {
    if (at == call.start + 1 && SOURCING.contains(call.program())) {
      return Language.SHELL;
    }
    // The first operand of awk and jq is a program's text, which no file is named like.
    boolean isScript =
        at == call.start + 1 || (at > call.start + 1 && call.values.get(at - 1).equals("-f"));
    return isScript ? Language.ofProgram(call.program()).orElse(null) : null;
  }
}
