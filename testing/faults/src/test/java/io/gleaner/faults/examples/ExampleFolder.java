package io.gleaner.faults.examples;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A folder with all that the examples speak of, and a shell in it. */
final class ExampleFolder implements AutoCloseable {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  static final Path PROGRAM = Path.of(System.getProperty("gleaner.program", "gleaner"));
  private static final int NAMES = 19;
  private static final String SERVERS_FILE = "state/gleaner/coordinator/redis.uri";

  private static final Pattern NEEDS_SERVERS =
      Pattern.compile("gleaner (fill|worker|apply|create) ");
  private static final String START_COORDINATOR =
      "gleaner coordinator >coordinator.log 2>&1 & echo $! >coordinator.pid;"
          + " until [ -e %1$s ] || ! kill -0 $!; do sleep 0.1; done; test -e %1$s"
              .formatted(SERVERS_FILE);

  /** Configures the coordinator's servers, if a coordinator runs. */
  private static final String SERVERS =
      """
      if [ -e %1$s ]; then
        export GLEANER_LEDGER="$(cat %1$s)"
        export GLEANER_BROKER="$GLEANER_LEDGER"
      fi
      """
          .formatted(SERVERS_FILE);

  /** What stands for something of the reader's, and what it is here. */
  private static final String[][] NAMES_IN_EXAMPLES = {
    {"GLEANER_BROKER=amqp://user:password@broker.example:5672", "GLEANER_BROKER"},
    {"--on-end-url https://hooks.example/done", "--on-end 'cat >/dev/null'"},
    {"GLEANER_LEDGER=redis://:password@redis.example:6379", "GLEANER_LEDGER"},
    {"pi-x7k2p", "$(gleaner get workers -o name | sed -n 's,.*/pi-,pi-,p' | head -n 1)"},
    {"gnuplot -e", "! command -v gnuplot || gnuplot -e"},
    {"./gleaner get wqj -w", "timeout --preserve-status -s INT 4 ./gleaner get wqj -w"},
    {"gleaner get jobs -w", "timeout --preserve-status -s INT 4 gleaner get jobs -w"},
  };

  private final Path folder;
  private int scripts;

  ExampleFolder(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectories(folder.resolve("bin"));
    Files.createDirectories(folder.resolve("photos/2026/december"));
    for (String name : List.of("gleaner", "bin/gleaner")) {
      Files.createSymbolicLink(folder.resolve(name), PROGRAM.toRealPath());
    }
    program(
        "bin/convert",
        "for last; do :; done; cat \"$1\" >\"$last.new\"; mv \"$last.new\" \"$last\"");
    program("bin/curl", "for last; do :; done; printf '{\"url\":\"%s\"}\\n' \"$last\"");
    List<String> names = IntStream.rangeClosed(1, NAMES).mapToObj(i -> i + ".png").toList();
    for (String name : names) {
      write(name, name);
    }
    Files.createDirectories(folder.resolve("photos"));
    write("photos/1.jpg", "a photo");
    write("a.log", "ERROR\n");
    write("b.log", "all is well\n");
    write("names.txt", String.join("\n", names) + "\n");
    write("ids.txt", "1\n2\n3\n");
    write("rates.txt", "0.1\n0.5\n");
    write("seeds.txt", "1\n2\n");
    write("sims.csv", "rate,seed\n0.1,1\n0.5,2\n");
    ExampleProject.SAMPLE_SHEET.copyFilesTo(folder);
    write("sims.txt", "0.1 1\n0.5 2\n");
    write("tasks.jsonl", "{\"task\":1}\n{\"task\":2}\n");
    Path docs = ROOT.resolve("docs");
    write("upper.py", Example.file(docs.resolve("guides/handlers.md"), "python", "upper()"));
    write("Shout.java", Example.file(docs.resolve("guides/java-api.md"), "java", "class Shout"));
    write(
        "nightly.yaml",
        Example.file(docs.resolve("guides/jobs-without-a-cluster.md"), "yaml", "# nightly.yaml"));
    write(
        "thumbs.yaml",
        Example.file(docs.resolve("guides/jobs-without-a-cluster.md"), "yaml", "# thumbs.yaml"));
    // Many pages apply this Job, so it computes fewer digits here.
    write(
        "pi.yaml",
        Files.readString(docs.resolve("examples/pi.yaml")).replace("bpi(2000)", "bpi(20)"));
    copy("docs/examples/hello-v1.yaml", "hello.yaml");
  }

  private void program(String name, String line) throws IOException {
    write(name, "#!/bin/sh\n" + line + "\n");
    if (!folder.resolve(name).toFile().setExecutable(true)) {
      throw new IOException(name + " cannot be made executable");
    }
  }

  private void write(String name, String content) throws IOException {
    Files.writeString(folder.resolve(name), content);
  }

  private void copy(String from, String to) throws IOException {
    Files.copy(ROOT.resolve(from), folder.resolve(to), StandardCopyOption.REPLACE_EXISTING);
  }

  /**
   * Runs the blocks of a page, and returns a description of each failure. A page that assumes
   * configured servers or a coordinator gets a coordinator, and so does each command's help.
   */
  List<String> runPage(List<List<Example>> blocks) throws IOException, InterruptedException {
    List<Example> examples = blocks.stream().flatMap(List::stream).toList();
    if (examples.stream().anyMatch(ExampleFolder::needsServers)
        && examples.stream().noneMatch(ExampleFolder::startsCoordinator)) {
      run(START_COORDINATOR);
    }
    List<String> failures = new ArrayList<>();
    for (List<Example> block : blocks) {
      failures.addAll(run(block));
    }
    return failures;
  }

  private static boolean needsServers(Example example) {
    return !example.where().endsWith(".md") || NEEDS_SERVERS.matcher(example.line()).find();
  }

  private static boolean startsCoordinator(Example example) {
    return example.essence().equals("gleaner coordinator");
  }

  /** Runs a script, and returns its standard output and standard error. */
  String run(String script) throws IOException, InterruptedException {
    Path said = folder.resolve("said." + scripts++);
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(said.toFile());
    shell.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
    shell.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    shell.environment().put("DIST", PROGRAM.toRealPath().resolve("../..").normalize().toString());
    shell
        .environment()
        .merge("PATH", folder.resolve("bin").toString(), (path, own) -> own + ":" + path);
    Process running = shell.start();
    if (!running.waitFor(5, TimeUnit.MINUTES)) {
      running.descendants().forEach(ProcessHandle::destroy);
      running.destroy();
      throw new AssertionError("hangs: " + script + "\n" + Files.readString(said));
    }
    return Files.readString(said, StandardCharsets.UTF_8);
  }

  /**
   * Runs lines in one shell, each after what it needs.
   *
   * @return what went wrong
   */
  private List<String> run(List<Example> examples) throws IOException, InterruptedException {
    StringBuilder script = new StringBuilder(Prerequisites.FUNCTIONS).append(SERVERS);
    for (Example example : examples) {
      String line = startsCoordinator(example) ? START_COORDINATOR : example.line();
      for (String[] name : NAMES_IN_EXAMPLES) {
        line = line.replace(name[0], name[1]);
      }
      script.append(
          "{ rm -f out.jsonl said; %s\n} >before 2>&1\n".formatted(Prerequisites.of(example)));
      script.append("{ %s\n} >said 2>&1; echo \"== $?\"; cat said\n".formatted(line));
    }
    String said = "\n" + run(script.toString());
    String[] ends = said.split("\n== ", -1);
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < examples.size(); i++) {
      Example example = examples.get(i);
      String end = i + 1 < ends.length ? ends[i + 1] : "not run: " + said;
      if (!end.lines().findFirst().orElse("").equals(String.valueOf(example.exitCode()))) {
        wrong.add("%s: %s%nended with %s".formatted(example.where(), example.line(), end));
      }
    }
    return wrong;
  }

  /** Stops the coordinator, and then the workers and detached runs that outlive it. */
  @Override
  public void close() throws IOException {
    try {
      run(
          """
          read pid <coordinator.pid || exit
          kill $pid
          for i in $(seq 300); do kill -0 $pid || break; sleep 0.1; done
          """);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Path real = folder.toRealPath();
    await().atMost(1, TimeUnit.MINUTES).until(() -> !killProcessesIn(real));
  }

  /** Kills the processes that work in a folder, and returns whether there were any. */
  private static boolean killProcessesIn(Path folder) {
    List<ProcessHandle> found =
        ProcessHandle.allProcesses().filter(process -> worksIn(process, folder)).toList();
    found.forEach(ProcessHandle::destroyForcibly);
    return !found.isEmpty();
  }

  private static boolean worksIn(ProcessHandle process, Path folder) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid(), "cwd")).startsWith(folder);
    } catch (IOException endedOrNotOurs) {
      return false;
    }
  }
}
