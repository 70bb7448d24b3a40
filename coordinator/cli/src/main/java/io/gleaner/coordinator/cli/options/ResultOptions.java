package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.coordinator.results.output.ResultTable;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

public final class ResultOptions {
  private @Nullable Path results;

  /** Whether {@link #results} is a folder that gets a folder per item. */
  private boolean folder;

  /** Whether standard output gets only what runs of earlier lists have not printed. */
  private boolean onlyNew;

  @Option(
      names = "--results",
      paramLabel = "FILE|DIR/",
      description =
          "Write results to this file instead of standard output: a table if its name ends in .csv or .tsv, otherwise JSON Lines. If the name ends in a slash, each item gets a folder there, with its output, standard error and exit code.")
  void setResults(String name) {
    results = Path.of(name);
    folder = name.endsWith("/");
  }

  @Option(
      names = "--line-buffer",
      description =
          "Print each line as soon as its item writes it. This includes the lines of attempts that later fail. -u and --ungroup do the same.")
  private boolean lineBuffer;

  /** GNU parallel's other names for it. An array, because picocli allows those to repeat. */
  @Option(
      names = {"-u", "--ungroup", "--lb", "--line-buffered", "--linebuffer", "--linebuffered"},
      hidden = true,
      description = "The same as --line-buffer.")
  private boolean[] lineBufferAliases = {};

  @Option(
      names = "--raw-cells",
      description =
          "Write the cells of a --results table unchanged. By default, a cell that a spreadsheet would run as"
              + " a formula gets a leading apostrophe.")
  private boolean rawCells;

  @Option(
      names = {"-k", "--keep-order"},
      description = "Print results in the order of the input.")
  boolean keepOrder;

  @Option(names = "--tag", description = "Prefix each output line with its item and a tab.")
  private boolean tag;

  @Option(
      names = "--joblog",
      paramLabel = "FILE",
      description = "Log each finished item to this file, in GNU parallel's joblog format.")
  @Nullable Path jobLog;

  /** The process that drives this command by the {@link ClientProtocol}. */
  @Option(names = "--client", paramLabel = "PROTOCOL:PID", hidden = true)
  private @Nullable String client;

  // ParallelOptions sets these.
  @Nullable Function<WorkItem, Bytes> customTag;
  boolean commandsToStandardError;
  boolean commandsToStandardOutput;
  boolean parallelExitValues;
  @Nullable Resume resume;

  /**
   * A request to skip the items that the job log lists.
   *
   * @param rerunFailed whether items that failed run again
   * @param numbered whether the command uses the item's number
   */
  record Resume(boolean rerunFailed, boolean numbered) {}

  /** Refuses options that do not go together; to be called before anything is started. */
  public void check() {
    // A table is in the order of the input anyway.
    require(
        toStandardOutput() || !(tag || (keepOrder && !table())),
        "--keep-order and --tag are for results on standard output; with --results each line names"
            + " its item.");
    require(
        toStandardOutput() || (customTag == null && !commandsToStandardOutput),
        "--tagstring and -v are for results on standard output: leave them or --results out.");
    require(
        results == null || !results.equals(Path.of("-")),
        "--results names a file; without it, results go to standard output.");
    require(
        !hasPlaceholder(results),
        "--results takes no placeholders, but %s has one. For a folder per item, write --results DIR/. For a file per item, use --output, and have the command write to {output}."
            .formatted(results));
    require(
        !hasPlaceholder(jobLog),
        "--joblog is one file for all items and takes no placeholders, but %s has one."
            .formatted(jobLog));
    require(results == null || !results.equals(jobLog), "--results and --joblog need a file each.");
    require(
        !isLive() || !commandsToStandardOutput,
        "-v prints a command before its whole output, which --line-buffer does not wait for. Use -t instead.");
    require(
        results == null || folder || !Files.isDirectory(results),
        "--results %1$s is a folder. For a folder per item, write --results %1$s/."
            .formatted(results));
    if (isLive()) {
      requireOwn("--results", results, "stdout");
    }
    requireOwn("--joblog", jobLog, "stdout");
    requireOwn("--joblog", jobLog, "stderr");
    requireOwn("--results", results, "stderr");
    if (results != null && table()) {
      ResultTable.check(results);
    }
  }

  /** Returns true if the part of a path that does not exist yet has something in braces. */
  private static boolean hasPlaceholder(@Nullable Path path) {
    for (Path part = path; part != null && !Files.exists(part); part = part.getParent()) {
      if (String.valueOf(part.getFileName()).matches("(?s).*\\{[^{}]*}.*")) {
        return true;
      }
    }
    return path != null && path.toString().contains("{/") && !Files.exists(path);
  }

  /**
   * Refuses a file that a standard stream is also redirected to, because the two writers would
   * overwrite each other.
   */
  private static void requireOwn(String option, @Nullable Path file, String stream) {
    require(
        file == null || !Files.isRegularFile(file) || !ItemOptions.isSame("/dev/" + stream, file),
        "%s needs a file of its own, but %s goes to %s too.".formatted(option, stream, file));
  }

  /**
   * Checks the options like {@link #check()}, and also refuses to replace the input file with the
   * results.
   */
  public void check(ItemOptions items) {
    onlyNew = items.update;
    check();
    require(
        results == null || !items.readFrom(results),
        "--results would replace the items, %s: name another file.".formatted(results));
  }

  /** Returns whether a program reads the results, and reports failed items itself. */
  public boolean hasClient() {
    return client != null;
  }

  /** Refuses a client of another release, and makes this process stop when its client dies. */
  public void watchClient() {
    if (client != null) {
      ClientProtocol.stopWith(ClientProtocol.processOf(client));
    }
  }

  /**
   * Tells the user which results are missing, if any, and returns the exit code of a command that
   * was to deliver them.
   */
  public ExitCode report(
      ResultGap gap, ResultGap.Recovery recovery, ExitCode otherwise, CliContext context) {
    if (!gap.isEmpty()) {
      context.say(
          gap.describeWith(
              hasClient() ? ResultGap.Recovery.DELETE_IN_PYTHON : recovery, context.frontEnd()));
    }
    return gap.isError() && otherwise == ExitCode.COMPLETE ? ExitCode.ERROR : otherwise;
  }

  public boolean given() {
    return results != null || keepOrder || tag || jobLog != null || isLive();
  }

  /** Returns whether {@code --results} or {@code --joblog} is given. */
  public boolean namesFile() {
    return results != null || jobLog != null;
  }

  public boolean toStandardOutput() {
    return results == null || isLive();
  }

  /**
   * Returns whether the results may go to a file, rather than only to a program that reads them.
   */
  public boolean endInFiles() {
    return results != null || !(hasClient() || toPipe());
  }

  private boolean isLive() {
    return lineBuffer || lineBufferAliases.length > 0;
  }

  public boolean toPipe() {
    return toStandardOutput() && Terminal.isStandardOutputPiped();
  }

  /**
   * Returns the screen that results share with the progress line if both reach the terminal, even
   * through a pipe.
   */
  public Screen screen(Progress progress) {
    if (!toStandardOutput() || !Terminal.isStandardError()) {
      return Screen.NONE;
    }
    boolean piped = Terminal.isStandardOutputPiped();
    return Terminal.isStandardOutput() ? progress : piped ? progress.pipe() : Screen.NONE;
  }

  /** Returns the file of JSON Lines that the results go to, if any. */
  public Optional<Path> jsonLines() {
    return plan().jsonLines();
  }

  /** Returns the files and folders that the run writes, apart from the outputs of items. */
  public List<Path> destinations(CliContext context) {
    List<Path> paths = new ArrayList<>(Terminal.redirectedFiles());
    Optional.ofNullable(jobLog).ifPresent(paths::add);
    Optional.ofNullable(context.env().get("XDG_STATE_HOME"))
        .ifPresent(home -> paths.add(Path.of(home, "gleaner")));
    if (results != null) {
      paths.addAll(List.of(results, OutputFolder.beside(results).path()));
      paths.addAll(folder ? List.of() : ResultBackups.placesOf(results));
    }
    return paths;
  }

  private boolean table() {
    return results != null && !folder && ResultTable.isMeantBy(results);
  }

  /**
   * Returns the shell redirection to append to the command for resuming, if standard output goes to
   * a file.
   */
  public String redirection() {
    return Terminal.standardOutputFile()
        .filter(file -> toStandardOutput())
        .map(file -> " >>" + ShellWords.quoted(file.toString()))
        .orElse("");
  }

  /** Resolves the options. Call it once they have all been set and checked. */
  public ResultPlan plan() {
    ResultPlan.Form form =
        folder ? ResultPlan.Form.FOLDER : table() ? ResultPlan.Form.TABLE : ResultPlan.Form.LINES;
    return new ResultPlan(
        toStandardOutput()
            ? new ResultPlan.Printing(
                keepOrder, isLive(), onlyNew, tag, customTag, commandsToStandardOutput, hasClient())
            : null,
        results == null ? null : new ResultPlan.Target(results, form, rawCells),
        jobLog == null ? null : new ResultPlan.Listing(jobLog, parallelExitValues, resume),
        commandsToStandardError);
  }

  /**
   * Returns the destinations for {@code results} and {@code attach}, which show all results each
   * time.
   *
   * @param opened receives the results once they are open
   */
  public ResultReader.Destinations forReader(
      CliContext context, Screen screen, Consumer<Results> opened) {
    ResultPlan plan = plan();
    return new ResultReader.Destinations() {
      @Override
      public void addTo(Results kept, JobFiles files) {
        new ResultDelivery(plan, new ShownJob(files, context, screen, ItemResult::item))
            .addDestinations(kept, /* again= */ true);
        opened.accept(kept);
      }

      @Override
      public Path ownLog(JobFiles files) {
        return plan.logFile(files, context.env());
      }

      @Override
      public Optional<Path> namedFile() {
        return jsonLines();
      }
    };
  }
}
