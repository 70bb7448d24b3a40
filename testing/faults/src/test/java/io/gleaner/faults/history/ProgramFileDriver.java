package io.gleaner.faults.history;

import io.gleaner.simulation.history.files.FileDriver;
import io.gleaner.simulation.history.files.FileHistory;
import io.gleaner.simulation.history.files.FileHistory.Job;
import io.gleaner.simulation.history.files.Gate;
import io.gleaner.simulation.history.files.Patterns;
import io.gleaner.simulation.history.files.Site;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Plays a history of files with the assembled program, and kills a paused run with SIGKILL. */
public class ProgramFileDriver implements FileDriver, AutoCloseable {
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();

  private final FileHistory history;
  private final Site site;
  private final List<Process> started = new ArrayList<>();

  /** Creates a driver whose Jobs have local workers and embedded servers. */
  public ProgramFileDriver(FileHistory history, Site site) {
    this.history = history;
    this.site = site;
  }

  /** Returns further variables for a Job's commands. */
  protected Map<String, String> variables(Job job) {
    return Map.of();
  }

  /** Returns the options that choose the workers and declare the input. */
  protected List<String> workerOptions(Patterns patterns) {
    return patterns.declared() ? List.of("--when-newer", patterns.input()) : List.of();
  }

  @Override
  public Gate gate(Job job) {
    Path folder = site.root().resolve("gate-" + job.key());
    return new Gate(folder, folder.toString());
  }

  @Override
  public Outcome run(FileHistory.Run run, Runnable meanwhile) throws IOException {
    Job job = run.job();
    Patterns patterns = history.patterns();
    List<String> words = new ArrayList<>(List.of("run", "-p1", "--max-attempts=1"));
    words.addAll(List.of("--csv", site.writeList(run, "").toString()));
    words.addAll(List.of("--output", patterns.output()));
    words.addAll(job.isNamed() ? List.of("--job", job.name()) : List.of());
    words.addAll(job.results().isEmpty() ? List.of() : List.of("--results", job.results()));
    words.addAll(run.options());
    words.addAll(workerOptions(patterns));
    words.add("--");
    words.addAll(FileDriver.command(Site.SCRIPT, gate(job), patterns.input()));

    Command command = start(words, site.state(job), variables(job));
    if (gate(job).awaitPause(() -> !command.process().isAlive())) {
      meanwhile.run();
      if (run.kill().isPresent()) {
        command.process().destroyForcibly();
        return new Outcome(Outcome.KILLED, command.await().messages());
      }
      gate(job).open();
    }
    return command.await();
  }

  @Override
  public Outcome collect(Job job) throws IOException {
    return start(List.of("results", job.name()), site.state(job), variables(job)).await();
  }

  @Override
  public Outcome delete(Job job) throws IOException {
    List<String> words = List.of("delete", "--force", "--ignore-not-found", job.name());
    return start(words, site.state(job), variables(job)).await();
  }

  /** The cache is cleared of old entries before an image is pulled, which then fails. */
  @Override
  public void useCache() throws IOException {
    Path bin = Files.createDirectories(site.root().resolve("engine"));
    Files.writeString(bin.resolve("apptainer"), "#!/bin/sh\nexit 1\n").toFile().setExecutable(true);
    start(
            List.of("run --container tool:1 --container-engine apptainer -- echo ::: 1".split(" ")),
            site.root().resolve("state-engine"),
            Map.of("PATH", bin + File.pathSeparator + System.getenv("PATH")))
        .await();
  }

  private Command start(List<String> arguments, Path state, Map<String, String> variables)
      throws IOException {
    Path messages = site.root().resolve("messages-" + started.size());
    List<String> words = new ArrayList<>(List.of(PROGRAM.toString()));
    words.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(site.work().toFile())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(messages.toFile());
    Map<String, String> env = builder.environment();
    env.keySet().removeIf(name -> name.matches("(GLEANER|SSH|KUBERNETES)_.*"));
    env.put("XDG_STATE_HOME", state.toString());
    env.put("XDG_CACHE_HOME", site.cache().toString());
    env.put("TMPDIR", site.temporary().toString());
    env.put("GLEANER_JAVA_OPTS", "-Djava.io.tmpdir=" + site.temporary());
    env.putAll(variables);
    Process process = builder.start();
    started.add(process);
    return new Command(process, messages);
  }

  /** Stops the runs that a failed history has left. */
  @Override
  public void close() throws IOException {
    started.forEach(Process::destroy);
    started.forEach(process -> process.onExit().orTimeout(1, TimeUnit.MINUTES).join());
  }

  private record Command(Process process, Path messages) {
    Outcome await() throws IOException {
      int exitCode = process.onExit().orTimeout(4, TimeUnit.MINUTES).join().exitValue();
      return new Outcome(exitCode, Files.readString(messages));
    }
  }
}
