package io.gleaner.faults.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A Gleaner process that is started outside the cluster. */
final class Launch {
  private final Namespace namespace;
  private final Path folder;
  private final Path out;
  private final Path err;
  private final Process process;

  private Launch(Namespace namespace, Path folder, Path out, Path err, Process process) {
    this.namespace = namespace;
    this.folder = folder;
    this.out = out;
    this.err = err;
    this.process = process;
  }

  static Launch of(Namespace namespace, Path folder, Path items, List<String> words)
      throws IOException {
    // A script's background process ignores SIGINT, and its children would inherit that.
    List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
    command.add(program().toString());
    command.addAll(words);
    Path out = Files.createTempFile(folder, "run", ".out");
    Path err = Files.createTempFile(folder, "run", ".err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(items.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    builder.environment().keySet().removeAll(List.of("GLEANER_BROKER", "GLEANER_LEDGER"));
    builder.environment().putAll(namespace.servers());
    return new Launch(namespace, folder, out, err, builder.start());
  }

  static Path program() {
    return Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath().normalize();
  }

  /** Starts the resume command that this process has printed. */
  Launch resumed(Path items) throws IOException {
    return of(namespace, folder, items, List.of(resumeCommand().split(" ")));
  }

  /** Returns the printed resume command, without the program's name and the redirection. */
  String resumeCommand() throws IOException {
    String line =
        said().stream().filter(l -> l.contains("Resume with: ")).findFirst().orElseThrow();
    return line.replaceFirst(".*Resume with: \\S+ ", "").replaceFirst(" >>\\S+$", "");
  }

  void interrupt() throws IOException {
    signal("INT");
  }

  void signal(String name) throws IOException {
    new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid())).start().onExit().join();
  }

  /** Kills the process with SIGKILL, so that it cannot clean up. */
  void kill() {
    process.destroyForcibly();
  }

  int await() throws IOException, InterruptedException {
    if (!process.waitFor(8, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new AssertionError("the run did not end, and said: " + said());
    }
    return process.exitValue();
  }

  List<String> printed() throws IOException {
    return Files.readAllLines(out);
  }

  List<String> said() throws IOException {
    return Files.readAllLines(err);
  }
}
