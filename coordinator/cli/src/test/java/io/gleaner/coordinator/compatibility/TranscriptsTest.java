package io.gleaner.coordinator.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.applied.manifest.ManifestReader;
import io.gleaner.coordinator.applied.manifest.ManifestReader.ManifestFile;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ParallelOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.failure.GleanerException;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Compares the help, and the effect of flags and manifests, with their {@link Transcript}s. */
class TranscriptsTest {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
  private static final int SLOTS = 4;
  private static final String MANIFEST =
      """
      apiVersion: gleaner.io/v1
      kind: WorkQueueJob
      metadata: {name: a}
      spec: {%s,
        %s
        template: {spec: {containers: [{name: a, image: a%s}]}}}
      """;

  private final ManifestReader reader = new ManifestReader();

  @TempDir private Path home;

  @Test
  void everyCommandHasItsRecordedHelp() throws IOException {
    CommandLine root = GleanerMain.commandLine(CliContext.ofProcess(), "");
    List<String> commands = new ArrayList<>(List.of("gleaner"));
    commands.addAll(root.getSubcommands().keySet());
    new Transcript("help")
        .verify(
            commands,
            name ->
                (name.equals("worker")
                        ? WorkerMain.commandLine(env(), new PrintWriter(new StringWriter()))
                        : root.getSubcommands().getOrDefault(name, root))
                    .getUsageMessage(Ansi.OFF));
  }

  @Test
  void flagsReachTheWorkersAndTheLedger() throws IOException {
    new Transcript("flags").verify(line -> describeRun(words(line)));
  }

  @Test
  void invalidFlagsAreRefused() throws IOException {
    new Transcript("invalid-flags")
        .verify(line -> line.startsWith("worker ") ? worker(words(line)) : gleaner(words(line)));
  }

  @Test
  void manifestFieldsReachTheWorkersAndTheLedger() throws IOException {
    new Transcript("fields").verify(this::describeManifest);
  }

  @Test
  void invalidManifestFieldsAreRefused() throws IOException {
    new Transcript("invalid-fields").verify(this::describeManifest);
  }

  /** Takes the steps by which {@code gleaner run} describes a Job for workers on other machines. */
  private static String describeRun(String[] arguments) {
    CommandLine root = GleanerMain.commandLine(CliContext.ofProcess(), "run");
    Map<String, Object> parts =
        root.parseArgs(arguments).subcommand().commandSpec().commandLine().getMixins();
    FillOptions options = (FillOptions) Objects.requireNonNull(parts.get("options"));
    WorkOptions work = (WorkOptions) Objects.requireNonNull(parts.get("work"));
    ParallelOptions parallel = (ParallelOptions) Objects.requireNonNull(parts.get("parallel"));
    work.fit(options.items);
    work.checkWords();
    parallel.applyTo(options, work, /* named= */ true, SLOTS);
    JobDescription job =
        new JobDescription(
            options.items.format(), work.command(), work.settings(), options.job.policy());
    return Transcript.of(job)
        + (job.handler().send().isEmpty() && job.handler().output() == null
            ? ""
            : "\nwithout a shared folder, " + withoutSharedFolder(job));
  }

  private static String withoutSharedFolder(JobDescription job) {
    try {
      return Transcript.of(job.with(job.handler().sendingOutput())).split("\n", 2)[0];
    } catch (GleanerException e) {
      return "refused: " + e.getMessage();
    }
  }

  /** Reads a WorkQueueJob with these fields. It gets items and a command unless it has its own. */
  private String describeManifest(String fields) {
    String text =
        MANIFEST.formatted(
            fields,
            fields.contains("items:") ? "" : "items: {list: [a]},",
            fields.contains("classpath: app.jar") ? "" : ", command: [echo]");
    ManifestFile file = reader.read("a.yaml", text.getBytes(UTF_8));
    return file.problems().isEmpty()
        ? Transcript.of(WorkQueueSpec.read(file.manifests().get(0).spec(), false).description())
        : String.join("\n", file.problems());
  }

  private String gleaner(String[] arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(output, true, UTF_8);
    int code =
        GleanerMain.run(
            arguments, new CliContext(env(), InputStream.nullInputStream(), output, err));
    return output.toString(UTF_8) + "exit " + code;
  }

  private String worker(String[] arguments) {
    StringWriter output = new StringWriter();
    String[] options = List.of(arguments).subList(1, arguments.length).toArray(String[]::new);
    int code = WorkerMain.commandLine(env(), new PrintWriter(output, true)).execute(options);
    return output + "exit " + code;
  }

  private Map<String, String> env() {
    return Map.of("XDG_STATE_HOME", home.toString(), "PATH", "/usr/bin:/bin");
  }

  /** Splits a line at spaces, except between single quotes. */
  private static String[] words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group(1) == null ? word.group() : word.group(1))
        .toArray(String[]::new);
  }
}
