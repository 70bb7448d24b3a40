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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Goes through the commands of one shell text, and takes each word for a possible name. */
final class ShellReader {
  /** Stands in place of the index of a word for the name behind {@code <}. */
  private static final int REDIRECTED_INPUT = -2;

  private static final Pattern THIS_FOLDER =
      Pattern.compile("\\$\\(pwd\\)|`pwd`|\\$PWD\\b|\\$\\{PWD}");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{?\\w+}?");

  private final CommandReader reader;
  private final CodeDraft code;
  private final Map<String, Scope> scopes = new HashMap<>();

  ShellReader(CommandReader reader, CodeDraft code) {
    this.reader = reader;
    this.code = code;
  }

  void read(String text, Scope scope) {
    Optional<List<SimpleCommand>> whole = ShellSyntax.parseWhole(text);
    Map<String, List<SimpleCommand>> parts = new LinkedHashMap<>();
    for (SimpleCommand command : whole.orElseGet(() -> ShellSyntax.parse(text))) {
      parts.computeIfAbsent(command.function(), first -> new ArrayList<>()).add(command);
    }
    List<SimpleCommand> main = Objects.requireNonNullElse(parts.remove(""), List.of());
    reader.shellFunctions.putAll(parts);
    read(main, scope);
    // A function may be called in ways that cannot be seen.
    parts
        .values()
        .forEach(body -> new ShellReader(reader, code).read(body, scope.inFunction(List.of())));
    if (whole.isEmpty()) {
      reader.readLoosely(text, Language.SHELL, scope, code);
    }
  }

  void read(List<SimpleCommand> commands, Scope scope) {
    scopes.put("0/", scope);
    commands.forEach(this::read);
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
    Call call = new Call(command.words(), scope);
    for (ShellWord assignment : command.assignments()) {
      code.addVariables(assignment, "");
      addName(
          call,
          -1,
          afterFirst('=', assignment.text()),
          afterFirst('=', scope.value(assignment)),
          Use.MENTIONED);
      assign(assignment, scope);
    }
    call.words.subList(0, call.start).forEach(word -> assign(word, scope));
    command.redirections().forEach(redirection -> redirect(call, redirection));
    command.words().forEach(word -> code.addVariables(word, call.program));
    if (!call.values.isEmpty()) {
      code.calls.add(call.values);
    }
    Stream.of(
            command.assignments().stream(),
            command.words().stream(),
            command.redirections().stream().map(Redirection::target))
        .flatMap(some -> some)
        .forEach(word -> addUnexpanded(word, scope));
    int script = readNestedScript(call);
    for (int at = 0; at < call.values.size(); at++) {
      if (at != script) {
        addArgument(call, at);
      }
    }
    if (call.start < call.values.size()) {
      reader.callFunction(call.from(call.start), scope, code);
      followBuiltin(call);
    }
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
          .map(Scope.PARAMETER::matcher)
          .noneMatch(it -> it.matches() && it.group(1).equals(parts[0]))) {
        code.assigned.add(parts[0]);
      }
    }
  }

  private void redirect(Call call, Redirection redirection) {
    ShellWord target = redirection.target();
    String value = call.scope.value(target);
    code.addVariables(target, redirection.isText() ? call.program : "");
    if (redirection.writes()) {
      boolean isOutput = redirection.operator().matches("[1&]?>[|&]?");
      addTarget(target.text(), value, isOutput, call.scope);
    } else if (!redirection.isText()) {
      addName(call, REDIRECTED_INPUT, target.text(), value, Use.INPUT);
    } else if (ShellCall.isShell(call.program)) {
      reader.readShell(value, call.scope.subshell(), code);
    } else {
      addText(call, call.values.size(), target.text(), value, Use.INPUT);
    }
  }

  private void addTarget(String typed, String value, boolean isOutput, Scope scope) {
    String name = code.addPart(typed, value, code.checkHome(typed, Language.SHELL), scope);
    String path = Names.join(scope.folder(), name);
    reader.addPath(name, scope, code);
    if (code.origin != Origin.INSTALLED) {
      // A script that may never run must not hide the files that it would make.
      if (code.origin.isCertain()) {
        reader.finder.addWritten(path, code.isCommand());
      }
      reader.finder.addProbablyWritten(path);
      reader.numbered.add(path);
      reader.itemPaths.mayEdit(scope.folder(), name);
      if (isOutput) {
        reader.itemPaths.add(scope.folder(), name, Use.OUTPUT);
      }
    }
  }

  /**
   * Reads the script of {@code sh -c}, {@code eval} or {@code trap}, and returns its index or -1.
   */
  private int readNestedScript(Call call) {
    int script = call.submitsJob ? -1 : ShellCall.scriptIndex(call.values);
    if (script >= 0) {
      reader.readShell(call.values.get(script), call.scope.called(call.from(script + 1)), code);
    } else if (call.program.equals("eval") || call.program.equals("trap")) {
      reader.readShell(
          String.join(" ", call.values.subList(call.start + 1, call.values.size())),
          call.scope.subshell(),
          code);
    }
    return script;
  }

  private void followBuiltin(Call call) {
    List<String> operands =
        call.from(call.start + 1).stream()
            .filter(it -> it.length() < 2 || !it.startsWith("-"))
            .toList();
    String first = operands.isEmpty() ? "" : operands.get(0);
    switch (call.program) {
      case "cd", "pushd" -> {
        code.usesHome |= first.equals("~");
        call.scope.enter(call.scope.withHome(first));
      }
      case "popd" -> call.scope.enter("-");
      case "shift" -> call.scope.shift(first.matches("[0-9]") ? Integer.parseInt(first) : 1);
      case "for" -> {
        forget(List.of(first), call.scope);
        reader.numbered.addPossibleNames(operands);
      }
      case "read" -> forget(operands, call.scope);
      default -> {}
    }
  }

  private void forget(List<String> variables, Scope scope) {
    code.assigned.addAll(variables);
    variables.forEach(name -> scope.assign(name, String.valueOf(Names.UNKNOWN)));
  }

  private void addArgument(Call call, int at) {
    String typed = call.words.get(at).text();
    String value = call.values.get(at);
    if (call.program.equals("tee") && at > call.start && !value.startsWith("-")) {
      boolean appends = call.values.contains("-a") || call.values.contains("--append");
      addTarget(typed, value, !appends, call.scope);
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
    addName(call, at, typed, value, call.useOf(at));
  }

  /** Adds a word, what follows its equals sign or at sign, and the names inside it. */
  private void addName(Call call, int at, String typed, String value, Use use) {
    lookUp(call, at, typed, code.addWord(typed, value, call.scope), use);
    for (char sign : new char[] {'=', '@'}) {
      if (value.indexOf(sign) >= 0) {
        String rest = afterFirst(sign, typed);
        boolean meansHome = code.checkHome(typed, call.languageOf(at).orElse(Language.SHELL));
        lookUp(
            call,
            at,
            rest,
            code.addPart(rest, afterFirst(sign, value), meansHome, call.scope),
            use);
      }
    }
    addText(call, at, typed, value, use);
  }

  private static String afterFirst(char sign, String word) {
    return word.substring(word.indexOf(sign) + 1);
  }

  /** Adds the names inside a word, which may be a program in another language. */
  private void addText(Call call, int at, String typed, String value, Use use) {
    Set<String> parts = LooseScan.parts(value);
    Optional<Language> language = call.languageOf(at);
    boolean meansHome = code.checkHome(typed, language.orElse(Language.SHELL));
    if (!parts.contains(value)) {
      LooseScan.writtenNames(value).forEach(reader.finder::addProbablyWritten);
      for (String part : parts) {
        // The other parts come from variables, and are not spelled out.
        String name = code.addPart(typed.contains(part) ? part : "", part, meansHome, call.scope);
        lookUp(call, -1, part, name, use);
      }
    }
    if (call.submitsJob || code.origin == Origin.INSTALLED) {
      return;
    }
    code.uses.addAll(LooseScan.variables(value, /* isShell= */ false));
    if (language.isPresent() && (!parts.contains(value) || call.namesModule(at))) {
      reader.searchFrom(code.folder, call.scope);
      reader.readLoosely(value.replaceFirst("^-[Mm]", ""), language.get(), call.scope, code);
    } else if (!code.isCommand()) {
      addOwnWords(typed);
    }
  }

  /** Lets the search look for a script's words, except for variables and for absolute paths. */
  private void addOwnWords(String typed) {
    String text = VARIABLE.matcher(typed).replaceAll("./");
    for (String part : Stream.concat(Stream.of(text), LooseScan.parts(text).stream()).toList()) {
      // What follows a command substitution only seems to be absolute.
      if (!part.startsWith("/") || text.contains(")" + part) || text.contains("`" + part)) {
        reader.search.addNames(List.of(part.split("[/:@{}]", -1)), /* mayBeData= */ true);
        reader.searchUpwards(part, code);
      }
    }
  }

  /**
   * Looks up a name.
   *
   * @param at the index of the word that it ends, which is negative if it is no argument of its own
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
      reader.itemPaths.add(scope.folder(), name, use);
      if (at != REDIRECTED_INPUT
          && (isProgram || at < 0 || at >= call.values.size() || !call.onlyReads(at))) {
        reader.itemPaths.mayEdit(scope.folder(), name);
      }
    }
    if (use == Use.PROBABLE_OUTPUT) {
      reader.finder.addProbablyWritten(name);
    }
    if (!Names.isFixed(name)) {
      // A plain argument, as in "tool $1", does not show that files are named after the items.
      if (name.contains("/") && (use == Use.PROBABLE_OUTPUT || Placeholders.areIn(name))) {
        reader.numbered.add(Names.join(scope.folder(), name));
      }
      return;
    }
    if (code.isCommand()) {
      String key = THIS_FOLDER.matcher(typed).replaceAll(".");
      reader.finder.addWord(key, name, scope).forEach(file -> follow(call, at, file));
    } else if (isProgram || name.contains("/") || name.contains(".") || call.runnerOf(at) != null) {
      boolean mayBeProgram = isProgram || Language.ofFile(name).isPresent();
      reader.finder.addMention(name, scope, mayBeProgram).ifPresent(file -> follow(call, at, file));
      if (at >= 0 && scope.folder().isEmpty()) {
        reader.finder.addMissingMention(name);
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
    boolean isSourced = call.sources(at);
    Origin origin = code.isCommand() ? Origin.NAMED : Origin.CALLED;
    if (isSourced && !reader.project.contains(file.path().normalize())) {
      // Such a file sets up an environment, as ~/.bashrc does.
      origin = Origin.INSTALLED;
    } else if (call.submitsJob || code.origin == Origin.GUESSED) {
      origin = Origin.GUESSED;
    }
    List<String> arguments = at < 0 ? List.of() : call.from(at + 1);
    Scope scope = isSourced ? call.scope.sourcing() : call.scope;
    reader.follow(file, origin, scope, arguments, call.runnerOf(at));
  }
}
