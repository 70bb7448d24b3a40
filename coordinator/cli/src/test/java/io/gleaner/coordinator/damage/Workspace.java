package io.gleaner.coordinator.damage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The files and the state folder of one Job, which can be saved and restored at the same path. */
final class Workspace {
  static final String JOB = "damaged";

  /** The item whose output is too large for a line of the log. */
  static final String LARGE = "large";

  static final String FAILING = "failing";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SCRIPT =
      """
      #!/bin/sh
      read -r text <"$1"
      case $text in failing*) exit 1 ;; esac
      echo "VERSION $text"
      case $text in large*) printf '%01100000d\\n' 0 ;; esac
      [ -z "$2" ] || echo "VERSION $text" >"$2"
      """;

  private final Path live;
  private final Path pristine;
  private final Map<String, String> env;
  private final List<String> items = new ArrayList<>();
  private List<String> pristineItems = List.of();

  Workspace(Path root) throws IOException {
    live = Files.createDirectories(root.resolve("live"));
    // Commands read any recorded log that they can see, so the Job must never have used this path.
    pristine = root.resolve("pristine");
    // A planted note must not make a command reach a real host or cluster.
    Path standIns = Files.createDirectory(root.resolve("bin"));
    for (String program : List.of("ssh", "scancel", "squeue", "kubectl")) {
      writeProgram(standIns.resolve(program), "#!/bin/sh\nexit 255\n");
    }
    env =
        Map.of(
            "XDG_STATE_HOME", file("state").toString(),
            "KUBECONFIG", file("no-cluster").toString(),
            "PATH", standIns + ":" + System.getenv("PATH"));
    writeScript("first");
  }

  Path file(String name) {
    return live.resolve(name);
  }

  Path stateFolder() {
    return StateFolder.of(new JobName(JOB), env).path();
  }

  Path script() {
    return file("work.sh");
  }

  /** Writes the script, whose outputs all begin with the given word. */
  void writeScript(String version) throws IOException {
    writeProgram(script(), SCRIPT.replace("VERSION", version));
  }

  private static void writeProgram(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /** Appends items to the list. Each item has an input file of its name. */
  void add(String... names) throws IOException {
    for (String name : names) {
      items.add(name);
      Files.writeString(file(name), name + " " + "x".repeat(items.size()) + "\n");
    }
  }

  void editInput(String name) throws IOException {
    Files.writeString(file(name), Files.readString(file(name)).strip() + " edited\n");
  }

  List<String> items() {
    return List.copyOf(items);
  }

  void save() throws IOException {
    Folders.copy(live, pristine);
    pristineItems = items();
  }

  void restore() throws IOException {
    Folders.delete(live);
    Folders.copy(pristine, live);
    items.clear();
    items.addAll(pristineItems);
  }

  /** Runs the script without Gleaner, and returns the output of each item that succeeds. */
  List<String> serialRun() throws IOException, InterruptedException {
    List<String> outputs = new ArrayList<>();
    for (String item : items) {
      Process process =
          new ProcessBuilder("sh", script().toString(), file(item).toString()).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.waitFor() == 0) {
        outputs.add(output);
      }
    }
    return outputs;
  }

  /** Runs a command in this JVM. An exception that escapes it becomes a trace on standard error. */
  Outcome gleaner(String piped, List<String> words) throws InterruptedException, TimeoutException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(said, true, UTF_8);
    CliContext context =
        new CliContext(env, new ByteArrayInputStream(piped.getBytes(UTF_8)), out, err);
    FutureTask<Integer> command =
        new FutureTask<>(() -> GleanerMain.run(words.toArray(String[]::new), context));
    Thread thread = new Thread(command, "gleaner " + words.get(0));
    thread.setDaemon(true);
    thread.start();
    int code = 1;
    try {
      code = command.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      e.printStackTrace(err);
    } catch (TimeoutException e) {
      thread.interrupt();
      thread.join(TIMEOUT.toMillis());
      if (thread.isAlive()) {
        throw new IllegalStateException(
            words + " hangs and cannot be stopped: " + said.toString(UTF_8), e);
      }
      throw new TimeoutException(said.toString(UTF_8));
    }
    return new Outcome(code, out.toString(UTF_8), said.toString(UTF_8));
  }
}
