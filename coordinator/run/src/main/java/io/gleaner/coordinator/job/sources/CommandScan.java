package io.gleaner.coordinator.job.sources;

import io.gleaner.item.Bytes;
import io.gleaner.process.Scripts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.shell.ShellScript;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the scripts, programs, functions, files and variables that a command names. It does not run
 * a shell, so it takes every word for a possible name.
 */
final class CommandScan {
  private static final Pattern SEPARATORS = Pattern.compile("[\\s;|&()<>'\"`]+");

  /** Matches a word as a shell reads it. Its first group is a redirection that writes to it. */
  private static final Pattern SHELL_WORD =
      Pattern.compile("(>[|&]?\\s*+)?((?:[^\\s;|&()<>`'\"\\\\]++|'[^']*+'|\"[^\"]*+\"|\\\\.)++)");

  private static final Pattern QUOTING = Pattern.compile("['\"]|\\\\(.)");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{[^{}]*}");
  private static final Pattern PROGRAM_NAME = Pattern.compile("[\\w.+-]+");
  private static final Pattern SYSTEM =
      Pattern.compile("/(usr(?!/local/)|s?bin|lib\\w*|snap|nix/store|System)/.*");
  private static final Pattern INSTALLED = Pattern.compile("/(usr/local|opt)/.*");
  private static final Pattern NO_DATA = Pattern.compile("/(dev(?!/shm/)|proc|sys)/.*|.*\\.lock");
  private static final Pattern FILE_NAME = Pattern.compile("[\\w./~+-]*\\w\\.[A-Za-z]\\w*");
  private static final Pattern THIS_FOLDER =
      Pattern.compile("\\$\\(pwd\\)|`pwd`|\\$PWD\\b|\\$\\{PWD}");
  private static final Pattern SHELL_SCRIPT = Pattern.compile("#![^\\n]*\\b(ba|da|k|z)?sh\\b");
  private static final int MAX_NAME_LENGTH = 1024;
  private static final int MAX_SCRIPT_BYTES = 256 << 10;
  private static final int MAX_SCRIPTS = 32;

  private final Variables variables;
  private final boolean isLikeHere;
  private final boolean searchesPath;
  private final Consumer<Source> found;
  private final Set<Path> folders = new LinkedHashSet<>(List.of(Path.of("")));
  private final Set<String> seen = new HashSet<>();
  private final Set<String> noData = new HashSet<>();

  /** The folder in which the command starts, which --workdir may give. */
  private Path own = Path.of("");

  /** The folder that the latest cd has entered. */
  private Path latest = Path.of("");

  private final List<Source> missing = new ArrayList<>();
  private final List<String> texts = new ArrayList<>();

  /** The user's own scripts that were found, by their names. */
  private final Map<String, Path> scripts = new LinkedHashMap<>();

  /** False for a scan that only wants the code, and so spares the digests of files. */
  private boolean reportsFiles = true;

  CommandScan(
      HandlerSettings handler, Variables variables, boolean isLikeHere, Consumer<Source> found) {
    this.variables = variables;
    this.isLikeHere = isLikeHere && !handler.usesContainer();
    this.searchesPath = !handler.usesContainer();
    this.found = found;
    // A changed input runs its items again by itself.
    noData.addAll(handler.get(JobSettings.WHEN_NEWER));
    noData.addAll(handler.get(JobSettings.SEND_INPUT));
    String workdir = handler.style().workdir();
    if (workdir != null) {
      enter(workdir.replace(handler.style().item(), "{}"));
      own = latest;
    }
  }

  /** Returns the code that a command runs, including the scripts that its shell scripts name. */
  static CommandCode codeOf(HandlerSettings handler, Variables variables, List<String> words) {
    CommandScan scan = new CommandScan(handler, variables, /* isLikeHere= */ false, source -> {});
    scan.reportsFiles = false;
    scan.scan(words);
    String line = String.join(" ", scan.texts);
    int named = scan.scripts.size();
    List<CommandCode.Script> code = new ArrayList<>();
    for (int i = 0; i < Math.min(scan.scripts.size(), MAX_SCRIPTS); i++) {
      Map.Entry<String, Path> file = List.copyOf(scan.scripts.entrySet()).get(i);
      CommandCode.Script script =
          new CommandCode.Script(file.getKey(), read(file.getValue()), i < named);
      code.add(script);
      if (isShellScript(file.getValue(), script.text())) {
        script
            .statements()
            .filter(statement -> !CommandCode.submitsJob(statement))
            .flatMap(SEPARATORS::splitAsStream)
            .filter(Scripts::hasScriptName)
            .forEach(scan::addWord);
      }
    }
    return new CommandCode(line, code);
  }

  /** Reports what the words of a command name. */
  void scan(List<String> words) {
    String previous = "";
    for (String word : words) {
      if (previous.matches("\\d?>>?|&>")) {
        seen.add(word);
      }
      if (previous.equals("-m")) {
        addModule(word);
      }
      scanText(word);
      previous = word;
    }
    // These come last, because a program on the PATH may have the same name.
    missing.forEach(found);
    if (isLikeHere) {
      texts.stream().flatMap(variables::mentionedIn).forEach(found);
    }
  }

  private void scanText(String given) {
    String text = THIS_FOLDER.matcher(given).replaceAll(".");
    texts.add(text);
    String previous = "";
    boolean afterTee = false;
    int end = 0;
    for (MatchResult match : SHELL_WORD.matcher(text).results().toList()) {
      String word = QUOTING.matcher(match.group(2)).replaceAll("$1");
      boolean isArgument = text.substring(end, match.start()).isBlank();
      end = match.end();
      afterTee =
          word.equals("tee") || (afterTee && isArgument && previous.matches("tee|-a|--append"));
      if (match.group(1) != null || (afterTee && !word.equals("tee"))) {
        seen.add(word);
      } else if (previous.equals("cd")) {
        enter(word);
      } else if (previous.equals("-m")) {
        addModule(word);
      } else if (ShellScript.isAssignment(word)) {
        variables.assign(word.split("=", 2)[0], word.split("=", 2)[1]);
      }
      addWord(word);
      previous = word;
    }
    addWord(text);
    SEPARATORS.splitAsStream(text).forEach(this::addWord);
  }

  /**
   * Adds a folder from which later words may start, below the latest one and below the command's
   * own. Each item may have one of its own.
   */
  private void enter(String folder) {
    Optional<Path> path = path(PLACEHOLDER.matcher(variables.expand(folder)).replaceAll("item"));
    if (path.isPresent()) {
      latest = latest.resolve(path.get()).normalize();
      folders.addAll(List.of(latest, own.resolve(path.get()).normalize()));
    }
  }

  private void addWord(String word) {
    if (word.isEmpty() || word.length() > MAX_NAME_LENGTH || !seen.add(word)) {
      return;
    }
    Optional<String> function = variables.function(word);
    if (function.isPresent()) {
      found.accept(Variables.ofFunction(word, function.get()));
      scanText(function.get());
    }
    if (word.startsWith("@")) {
      addWord(word.substring(1));
    }
    if (word.indexOf('=') > 0) {
      addWord(word.substring(word.indexOf('=') + 1));
    }
    path(variables.expand(word)).ifPresent(path -> addPath(word, path));
  }

  private void addPath(String word, Path path) {
    boolean exists = false;
    for (Path folder : folders) {
      boolean isHere = path.isAbsolute() || folder.toString().isEmpty();
      Path file = isHere ? path : folder.resolve(path).normalize();
      if (Files.isRegularFile(file)) {
        exists = true;
        addFile(
            isHere ? word : file.toString(),
            file,
            path.toString().contains("/") || word.contains("/"));
      }
    }

    if (!exists
        && isLikeHere
        && folders.size() == 1
        && FILE_NAME.matcher(word).matches()
        && !noData.contains(word)
        && !matches(NO_DATA, path)) {
      missing.add(Source.ofMissingFile(word, path));
    }
    if (searchesPath && PROGRAM_NAME.matcher(path.toString()).matches() && !word.contains("/")) {
      String name = exists ? word + " in the PATH" : word;
      variables
          .entries("PATH")
          .flatMap(folder -> path(folder).stream())
          .map(folder -> folder.resolve(path))
          .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
          .findFirst()
          .ifPresent(file -> addFromPath(name, file));
    }
  }

  private void addFile(String name, Path file, boolean mayBeRun) {
    if (Scripts.isScript(file) || (mayBeRun && Files.isExecutable(file))) {
      addProgram(name, file, matches(SYSTEM, file));
    } else if (reportsFiles
        && !matches(NO_DATA, file)
        && !noData.contains(name)
        && (isLikeHere || !matches(SYSTEM, file))) {
      Source.ofFile(Role.DATA_FILE, name, file).ifPresent(found);
    }
  }

  private void addFromPath(String name, Path file) {
    boolean isScript = Scripts.hasInterpreterLine(file);
    boolean isInstalled =
        matches(INSTALLED, file)
            || Stream.of("conda-meta", "pyvenv.cfg")
                .anyMatch(mark -> Files.exists(file.resolveSibling("../" + mark)));
    boolean isSystems = matches(SYSTEM, file) || (!isScript && isInstalled);
    addProgram(name, file, isSystems);
    if (reportsFiles && isScript && !isSystems) {
      // Release 0.3.0 has recorded such a script by its whole path.
      Source.ofFile(Role.PROGRAM, file.toString(), file).ifPresent(found);
    }
  }

  private void addProgram(String name, Path file, boolean isSystems) {
    if (!reportsFiles) {
      if (!isSystems && Scripts.isScript(file) && !file.toString().endsWith(".jar")) {
        scripts.put(name, file);
      }
    } else if (!isSystems) {
      Source.ofFile(Role.PROGRAM, name, file).ifPresent(found);
      String text = read(file);
      texts.add(isShellScript(file, text) ? text : "");
    } else if (isLikeHere) {
      Source.ofFile(Role.SYSTEM_PROGRAM, name, file).ifPresent(found);
    }
  }

  /** Reports the file or package of a Python module, unless that is installed. */
  void addModule(String module) {
    String top = module.split("\\.", 2)[0];
    Stream<Path> searched =
        Stream.concat(
            folders.stream(),
            variables.entries("PYTHONPATH").flatMap(entry -> path(entry).stream()));
    if (reportsFiles && top.matches("(?U)\\w+")) {
      searched
          .flatMap(
              folder ->
                  Stream.of(
                          top + "/__init__.py",
                          top + "/__main__.py",
                          module.replace('.', '/') + ".py",
                          top + ".py")
                      .flatMap(name -> path(name).stream())
                      .map(folder::resolve))
          .filter(Files::isRegularFile)
          .findFirst()
          .flatMap(
              file ->
                  file.endsWith("__init__.py") || file.endsWith("__main__.py")
                      ? Source.ofPackage(top, file.resolveSibling(""))
                      : Source.ofFile(Role.PROGRAM, String.valueOf(file.getFileName()), file))
          .ifPresent(found);
    }
  }

  private static boolean isShellScript(Path file, String text) {
    return file.toString().endsWith(".sh") || SHELL_SCRIPT.matcher(text).lookingAt();
  }

  /** Returns the beginning of a file, with a character for each byte, or an empty text. */
  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.wrap(in.readNBytes(MAX_SCRIPT_BYTES)).latin1();
    } catch (IOException e) {
      return "";
    }
  }

  private static boolean matches(Pattern pattern, Path file) {
    return pattern.matcher(file.toString()).matches();
  }

  static Optional<Path> path(String name) {
    try {
      return name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }
}
