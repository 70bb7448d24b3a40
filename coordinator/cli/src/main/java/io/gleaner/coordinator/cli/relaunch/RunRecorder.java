package io.gleaner.coordinator.cli.relaunch;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.control.StoredRun;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.statefolder.StateFolder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Notices when a run is under way. It then stores the run's command line for {@code resume --run},
 * and lets a {@code run --detach} return. A command line that is refused, as for another input,
 * does not get that far, and so does not replace the stored one.
 */
public final class RunRecorder {
  /** How long a run waits for its first worker before it counts as under way without one. */
  private static final Duration WORKER_TIMEOUT = Duration.ofSeconds(3);

  private final StateFolder folder;
  private final Optional<Handover> handover;
  private final StoredRun stored;
  private final long beganAt = System.nanoTime();
  private boolean underWay;

  /**
   * Describes the run of a Job that has just been opened. A Job without a stored command line gets
   * this one at once.
   */
  public RunRecorder(
      CommonOptions common,
      CommandSpec run,
      FillOptions fill,
      RelaunchOptions options,
      JobFiles files) {
    ItemOptions items = fill.items;
    this.folder = files.folder();
    this.handover = options.handover(folder.job(), common.context.env());
    RunArguments arguments = RunArguments.of(run).withoutChoices();
    if (!run.commandLine().getParseResult().hasMatchedOption("--job")) {
      arguments = arguments.with("--job=" + folder.job());
    }
    arguments = items.pipe().map(arguments::readingStandardInputFor).orElse(arguments);
    String obstacle =
        arguments.hasSecretOption()
            ? "one of its options holds a URL that may contain a password"
            : items.combinesPipes() ? "it combines a pipe with other sources of items" : "";
    this.stored =
        new StoredRun(
            files.uid(),
            Path.of("").toAbsolutePath().toString(),
            obstacle.isEmpty() ? arguments.words() : List.of(),
            serverVariables(common, run),
            items.pipe().map(pipe -> input(pipe, handover.isPresent(), files.folder())).orElse(""),
            Terminal.standardOutputFile()
                .filter(file -> fill.results.toStandardOutput())
                .map(file -> file.toAbsolutePath().toString())
                .orElse(""),
            obstacle);
    if (StoredRun.read(folder, files.uid()).isEmpty()) {
      stored.write(folder);
    }
  }

  private static String input(String pipe, boolean detached, StateFolder folder) {
    if (detached) {
      return folder.file(Handover.INPUT).toString();
    }
    return Terminal.standardInputFile()
        .filter(file -> pipe.equals("-"))
        .map(Path::toString)
        .orElse(StoredRun.PIPE);
  }

  /**
   * Returns, for each configured server, the file with its URI, or else a URI without a password.
   */
  private static Map<String, String> serverVariables(CommonOptions common, CommandSpec run) {
    Map<String, String> variables = new TreeMap<>();
    common
        .endpoints()
        .ifPresent(servers -> {
          add(variables, servers.broker(), Endpoints.BROKER_VARIABLE, file(common, run, "broker"));
          add(variables, servers.ledger(), Endpoints.LEDGER_VARIABLE, file(common, run, "ledger"));
        });
    return variables;
  }

  private static void add(Map<String, String> variables, URI uri, String variable, String file) {
    if (!RunArguments.hasSecret(uri.toString())) {
      variables.put(variable, uri.toString());
    } else if (!file.isEmpty() && Files.isRegularFile(Path.of(file))) {
      variables.put(variable + "_FILE", Path.of(file).toAbsolutePath().toString());
    } else {
      // An empty value records that the server was configured, without saying how.
      variables.put(variable, "");
    }
  }

  /** Returns the file from which a server's URI was read, or an empty string. */
  private static String file(CommonOptions common, CommandSpec run, String server) {
    ParseResult given = run.commandLine().getParseResult();
    Map<String, String> env = common.context.env();
    String variable = "GLEANER_" + server.toUpperCase(Locale.ROOT);
    String fromVariable =
        env.getOrDefault(variable, "").isEmpty() ? env.getOrDefault(variable + "_FILE", "") : "";
    return given.hasMatchedOption("--" + server)
        ? ""
        : given.matchedOptionValue("--" + server + "-file", fromVariable);
  }

  /**
   * Looks at the Job's state, several times a second.
   *
   * @param checked is present while the input is compared with that of an earlier run
   */
  public void progress(JobSnapshot job, OptionalLong checked) {
    boolean hasItems = checked.isEmpty() && (job.filled() > 0 || job.total() >= 0);
    boolean hasWorkers =
        job.hasLiveWorkers() || System.nanoTime() - beganAt > WORKER_TIMEOUT.toNanos();
    if (!underWay && (job.ended() || (hasItems && hasWorkers))) {
      underWay = true;
      stored.write(folder);
      handover.ifPresent(files -> files.complete(folder));
    }
  }
}
