package io.gleaner.faults.judge;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A copy of a project in a home folder of its own, which also holds Gleaner's state. */
final class Workspace {
  private static final String RUN =
      "program=$1; run() { \"$program\" run --job judged --refresh \"$@\"; }\n";

  /** Matches a successful call in strace's output. The groups are its flags and the real path. */
  private static final Pattern OPEN = Pattern.compile("\", (O_[A-Z_|]+).*\\) += \\d+<(.*)>$");

  /** Every project gets these files, which nothing reads. */
  private static final List<Project.File> CLUTTER =
      List.of(
          new Project.File("README.md", "# A small project\n", true),
          new Project.File("NOTES.txt", "Ask about the deadline.\n", true),
          new Project.File("cleanup_old.sh", "#!/bin/sh\necho cleaned\n", true),
          new Project.File("plot_2019.py", "print('plotted')\n", true),
          new Project.File("budget_2019.csv", "month,amount\nMay,3\n", true));

  private final Project project;
  private final Path root;
  private final Path home;
  private final Path folder;

  Workspace(Project project, Path root) throws IOException {
    this.project = project;
    this.root = Files.createDirectories(root).toRealPath();
    home = this.root.resolve("home");
    folder = home.resolve("project");
    for (Project.File file : files().toList()) {
      Path path = folder.resolve(file.path());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.content());
      if (file.content().startsWith("#!")) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
    FileTime yesterday = FileTime.from(Instant.now().minus(Duration.ofDays(1)));
    for (Path path : Snapshot.childrenFirst(folder)) {
      Files.setLastModifiedTime(path, yesterday);
    }
  }

  /** Runs the command with Gleaner, with the variables of a login shell. */
  Outcome runByHand() throws IOException {
    return bash(
        RUN + project.script(),
        Map.of("USER", "ann", "LOGNAME", "ann", "TERM", "xterm", "TMPDIR", subfolder("tmp")));
  }

  /** Runs the command with Gleaner, with the variables of a cron job. */
  Outcome runByCron() throws IOException {
    return bash(
        RUN + project.cronScript() + project.script(),
        Map.of("LOGNAME", "batch", "TMPDIR", subfolder("cron-tmp")));
  }

  /** Runs a line of Bash, in which {@code gleaner} is the program under test. */
  Outcome run(String line) throws IOException {
    return bash("program=$1; gleaner() { \"$program\" \"$@\"; }\n" + line, Map.of());
  }

  /** Runs the command without Gleaner, under strace. */
  Outcome runPlainLoop() throws IOException {
    return bash(
        Project.resource("plain-loop.sh") + project.script(),
        Map.of("TRACES", subfolder("traces"), "TMPDIR", subfolder("tmp")));
  }

  /** Returns the files of the project that the plain loop has opened for reading. */
  List<String> filesRead() throws IOException {
    Set<String> opened = new TreeSet<>();
    for (Path trace : Snapshot.childrenFirst(root.resolve("traces"))) {
      if (Files.isRegularFile(trace)) {
        for (String line : Files.readAllLines(trace)) {
          Matcher call = OPEN.matcher(line);
          if (call.find() && call.group(1).startsWith("O_RDONLY")) {
            opened.add(call.group(2));
          }
        }
      }
    }
    return files()
        .map(Project.File::path)
        .filter(path -> opened.contains(folder.resolve(path).toString()))
        .toList();
  }

  List<String> unusedFiles() {
    return files().filter(Project.File::unused).map(Project.File::path).toList();
  }

  /** Appends an empty line, which keeps a file of any kind valid. Creates a missing file. */
  void edit(String path) throws IOException {
    Files.writeString(folder.resolve(path), "\n", CREATE, APPEND);
  }

  Snapshot snapshot() throws IOException {
    return new Snapshot(home);
  }

  private Stream<Project.File> files() {
    return Stream.concat(project.files().stream(), CLUTTER.stream());
  }

  private String subfolder(String name) throws IOException {
    return Files.createDirectories(root.resolve(name)).toString();
  }

  private Outcome bash(String script, Map<String, String> variables) throws IOException {
    Path out = root.resolve("out");
    Path err = root.resolve("err");
    String program = System.getProperty("gleaner.program", "gleaner");
    ProcessBuilder bash =
        new ProcessBuilder("bash", "-c", script, "bash", program)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    Map<String, String> environment = bash.environment();
    environment.keySet().retainAll(Set.of("PATH", "JAVA_HOME"));
    environment.put("HOME", home.toString());
    environment.put("XDG_STATE_HOME", home.resolve(".local/state").toString());
    environment.put("LANG", "C.UTF-8");
    environment.put("SHELL", "/bin/bash");
    environment.putAll(variables);
    Process process = bash.start();
    try {
      int exitCode = process.onExit().orTimeout(3, TimeUnit.MINUTES).join().exitValue();
      return new Outcome(exitCode, Files.readString(out), Files.readString(err));
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
  }
}
