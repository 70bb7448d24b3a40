package io.gleaner.command;

import io.gleaner.command.Code.Origin;
import io.gleaner.command.FileFinder.Found;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandStyle;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.ImpliedShell;
import io.gleaner.process.Scripts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.shell.ShellScript;
import io.gleaner.shell.SimpleCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one {@link CommandReading}. It follows the command into its scripts, which a {@link
 * ShellReader} or a {@link LooseScan} reads, and then the scripts into the rest of the project.
 */
final class CommandReader {
  private static final List<String> SEARCH_PATHS =
      List.of("PYTHONPATH", "PERL5LIB", "PERLLIB", "NODE_PATH", "RUBYLIB", "AWKPATH");
  private static final List<String> USUAL_FOLDERS = List.of("src", "lib");
  private static final int MAX_TEXT_BYTES = 4 << 20;
  private static final int MAX_DEPTH = 16;
  private static final int MAX_FUNCTION_CALLS = 100;

  /** A shell script is read again for other arguments, so this counts calls and not files. */
  private static final int MAX_SHELL_TEXTS = 500;

  final Project project;
  final Placeholders placeholders;
  final FileFinder finder;
  final ProjectSearch search;
  final NumberedFiles numbered;
  final ItemPaths itemPaths;

  /** The bodies of the functions that the shell code has defined so far. */
  final Map<String, List<SimpleCommand>> shellFunctions = new HashMap<>();

  private final HandlerSettings handler;
  private final Map<String, String> env;
  private final Scope start;
  private final CodeDraft command;
  private final Map<Path, CodeDraft> scripts = new LinkedHashMap<>();
  private final Set<List<Object>> calls = new HashSet<>();
  private final Set<Path> searched = new HashSet<>();
  private final Map<String, String> functions = new LinkedHashMap<>();
  private int textBytes;
  private int shellTexts;
  private int functionCalls;
  private int depth;

  CommandReader(HandlerSettings handler, Map<String, String> given, Path folder) {
    this.handler = handler;
    this.env = new HashMap<>(given);
    CallerEnvironment.restore(env);
    this.project = new Project(folder, Names.encode(env.getOrDefault("HOME", "")));
    this.placeholders = new Placeholders(handler);
    this.finder = new FileFinder(project, /* searchesPath= */ !handler.usesContainer());
    this.numbered = new NumberedFiles(project);
    this.search = new ProjectSearch(project, numbered);
    this.itemPaths = new ItemPaths(project, placeholders);
    this.command = new CodeDraft("the command", Origin.COMMAND, folder);
    this.start = new Scope(project, variables());
  }

  /** Returns the variables that the command gets. A container gets only those that are named. */
  private Map<String, String> variables() {
    Set<String> named =
        handler.setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .collect(Collectors.toSet());
    Map<String, String> variables = new HashMap<>();
    env.forEach((name, value) -> {
      if (!handler.usesContainer() || named.contains(name) || name.equals("HOME")) {
        variables.put(name, Names.encode(value));
      }
    });
    for (String assignment : handler.setup().variables()) {
      String[] parts = assignment.split("=", 2);
      variables.put(parts[0], hide(Names.encode(parts[1])));
    }
    return variables;
  }

  private String hide(String text) {
    return handler.isStream() ? text : placeholders.hide(text);
  }

  CommandReading read(List<Bytes> words) {
    String workdir = handler.style().workdir();
    if (workdir != null) {
      start.enter(hide(Names.encode(workdir)));
      itemPaths.add("", start.folder(), ItemPath.Use.INPUT);
      itemPaths.mayEdit("", start.folder());
    }
    Scope top = start.subshell();
    readShell(line(words), start, command);
    PythonHandler.moduleOfHandler(handler.handler())
        .map(Names::encode)
        .map(module -> (module.endsWith(".py") ? "" : "-m ") + ShellScript.quote(module))
        .ifPresent(arguments -> readShell("./python " + arguments, top, command));
    for (Path file = search.next(); file != null && !finder.isFull(); file = search.next()) {
      finder.addMention(file);
      follow(new Found(project.nameOf(file), file), Origin.GUESSED, top, List.of(), null);
    }
    return new CommandReading(
        Stream.concat(Stream.of(command), scripts.values().stream())
            .map(draft -> draft.build(placeholders))
            .toList(),
        finder.files(),
        itemPaths.all(),
        itemPaths.onlyRead(),
        Map.copyOf(functions));
  }

  /** Returns a shell line that does what the command's words do. */
  private String line(List<Bytes> given) {
    CommandStyle style = handler.style();
    boolean isScript =
        !style.quote()
            && (style.shell()
                || ImpliedShell.isNeeded(given.stream().map(Bytes::text).toList(), style, env));
    List<String> words = new ArrayList<>();
    boolean assigns = true;
    for (Bytes bytes : given) {
      String word = hide(bytes.latin1());
      assigns &= ShellScript.isAssignment(word);
      int value = assigns ? word.indexOf('=') + 1 : 0;
      words.add(
          isScript ? word : word.substring(0, value) + ShellScript.quote(word.substring(value)));
    }
    String line = String.join(" ", words);
    boolean addsItem =
        !given.isEmpty()
            && !handler.stdin()
            && !handler.isStream()
            && style.itemUse() != CommandStyle.ItemUse.OMITTED
            && !Placeholders.areIn(line);
    return addsItem ? line.stripTrailing() + " " + hide(Names.encode(style.item())) : line;
  }

  /** Reads shell code that belongs to the command or to a script. */
  void readShell(String text, Scope scope, CodeDraft code) {
    if (depth >= MAX_DEPTH || shellTexts++ >= MAX_SHELL_TEXTS) {
      return;
    }
    depth++;
    new ShellReader(this, code).read(text, scope);
    depth--;
  }

  /** Reads a function of a script again with the arguments of a call, if the words are one. */
  void callFunction(List<String> words, Scope scope, CodeDraft code) {
    List<SimpleCommand> body = shellFunctions.get(words.get(0));
    if (body != null
        && words.size() > 1
        && depth < MAX_DEPTH
        && functionCalls < MAX_FUNCTION_CALLS
        && calls.add(List.of(code, words))) {
      functionCalls++;
      depth++;
      new ShellReader(this, code).read(body, scope.inFunction(words.subList(1, words.size())));
      depth--;
    }
  }

  /** Reads an exported function of this name, if there is one. */
  void readFunction(List<String> words, Scope scope, CodeDraft code) {
    String name = words.get(0);
    String body = env.getOrDefault("BASH_FUNC_" + name + "%%", env.get("BASH_FUNC_" + name + "()"));
    if (body != null && calls.add(List.of(code, words))) {
      if (code.isCommand()) {
        functions.put(name, body);
      }
      readShell(Names.encode(body), scope.called(words), code);
    }
  }

  /**
   * Reads a file if it is a script.
   *
   * @param arguments the words after its name
   * @param runBy the language of the program that is given the file, if that is known
   */
  void follow(
      Found file, Origin given, Scope scope, List<String> arguments, @Nullable Language runBy) {
    Path path = file.path().normalize();
    Optional<Language> byName = Language.ofFile(Names.of(path));
    CodeDraft earlier = scripts.get(path);
    if (textBytes > MAX_TEXT_BYTES
        || (earlier != null && given == Origin.GUESSED)
        || (handler.usesContainer() && project.systemFolderOf(path).belongsToImage())
        || !calls.add(List.of(path, arguments, scope.folder()))
        || (byName.isEmpty() && runBy == null && !Scripts.hasInterpreterLine(path))) {
      return;
    }
    String text = Project.read(path);
    textBytes += text.length();
    Language language =
        Language.ofFirstLine(text).or(() -> byName).orElse(runBy == null ? Language.OTHER : runBy);
    Path folder = path.resolveSibling("");
    Origin origin = project.isInstalled(folder) ? Origin.INSTALLED : given;
    CodeDraft code = earlier;
    if (code == null || origin.compareTo(code.origin) < 0) {
      code = new CodeDraft(file.name(), origin, folder);
      scripts.put(path, code);
      code.addDirectives(origin == Origin.NAMED ? text : "");
    } else if (language != Language.SHELL) {
      return;
    }
    if (origin != Origin.INSTALLED) {
      searchFrom(folder, scope);
      Project.target(path).ifPresent(target -> searchFrom(target.resolveSibling(""), scope));
    }
    if (language == Language.SHELL) {
      search.addLanguage(language);
      List<String> words = new ArrayList<>(arguments);
      words.add(0, project.absolute(project.nameOf(path)));
      readShell(text, scope.called(words), code);
    } else {
      readLoosely(text, language, scope, code);
    }
  }

  /** Lets the search start from a folder, from the command's, and from the usual search paths. */
  void searchFrom(Path folder, Scope scope) {
    List<Path> starts = new ArrayList<>(List.of(folder, command.folder));
    if (Names.isFixed(scope.folder())) {
      starts.add(project.path(scope.folder()).normalize());
    }
    for (Path first : starts) {
      for (Path parent : searched.add(first) ? project.include(first) : List.<Path>of()) {
        search.addFolder(parent);
        USUAL_FOLDERS.forEach(name -> search.addFolder(parent.resolve(name)));
      }
    }
    SEARCH_PATHS.stream().flatMap(scope::entries).forEach(name -> searchIn(name, scope));
  }

  /** Lets the search look into a folder that the code names. */
  void searchIn(String name, Scope scope) {
    String folder = Names.join(scope.folder(), name);
    if (project.isFolder(folder)) {
      search.addFolder(project.path(folder).normalize());
    }
  }

  /** Reads code that is not parsed. */
  void readLoosely(String text, Language language, Scope scope, CodeDraft code) {
    LooseScan scan = new LooseScan(text, language);
    code.uses.addAll(LooseScan.variables(scan.code, language == Language.SHELL));
    boolean meansHome = code.checkHome(scan.code, language);
    for (String part : LooseScan.parts(scan.code)) {
      if (part.contains("/")) {
        addPath(code.addPart(part, part, meansHome, scope), scope, code);
      }
    }
    if (code.origin == Origin.INSTALLED) {
      return;
    }
    search.addLanguage(language);
    Set<String> written = scan.onlyWrittenNames();
    Set<String> words = LooseScan.words(scan.code);
    words.removeAll(scan.definedNames());
    words.removeAll(written);
    search.addNames(words, /* mayBeData= */ language == Language.SHELL);
    LooseScan.writtenNames(scan.code).forEach(finder::addProbablyWritten);
    for (String string : scan.strings) {
      if (written.contains(Names.base(string))) {
        continue;
      }
      addString(string, language, scope, code);
      if (scope.folder().isEmpty()) {
        finder.addMissingMention(string);
      }
    }
  }

  private void addString(String string, Language language, Scope scope, CodeDraft code) {
    List<String> steps = List.of(string.split("/", -1));
    search.addNames(steps, /* mayBeData= */ true);
    numbered.addPossibleNames(steps);
    if (language == Language.JAVASCRIPT && string.startsWith(".")) {
      // There, require() also finds a file of JSON by its stem.
      search.addNames(List.of(Names.base(string) + ".json"), /* mayBeData= */ true);
    }
    String name = scope.withHome(string);
    if (Names.isFixed(name) && (name.startsWith("/") || name.startsWith(".."))) {
      finder
          .addMention(name, scope, /* mayBeProgram= */ false)
          .ifPresent(file -> follow(file, Origin.GUESSED, scope, List.of(), null));
      searchIn(name, scope);
    }
    searchUpwards(string, code);
  }

  /** Lets the search look into the parents of a script's folder that a path steps up to. */
  void searchUpwards(String name, CodeDraft code) {
    Path folder = code.folder;
    for (String step : name.contains("..") ? name.split("/", -1) : new String[0]) {
      if (step.equals("..")) {
        folder = folder.resolve("..").normalize();
        search.addFolder(folder);
      }
    }
  }

  /** Notes what may be a path, for the mounts of containers. */
  void addPath(String name, Scope scope, CodeDraft code) {
    if (mayBePath(name)) {
      for (String folder : scope.folders()) {
        String path = Names.join(folder, name);
        (Placeholders.areIn(path) ? code.pathsOfItems : code.paths).add(path);
      }
    }
  }

  /** A name such as /tmp/sorted.$$ is temporary, and safest in a container's own /tmp. */
  static boolean mayBePath(String name) {
    return !name.isEmpty()
        && name.length() < Names.MAX_LENGTH
        && !name.contains("$$")
        && name.indexOf('\0') < 0;
  }
}
