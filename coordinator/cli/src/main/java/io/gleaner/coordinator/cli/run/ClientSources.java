package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.Source;
import io.gleaner.coordinator.job.sources.SourceChange;
import io.gleaner.coordinator.job.sources.SourceRecord;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Compares sources for the Python package. Its results outlive the Jobs that made them, so it keeps
 * their records itself and hands them back.
 *
 * <ul>
 *   <li>{@code --client-describe} runs nothing. It prints a record of the work, which is opaque to
 *       the package, and compares it with the records that the package hands back.
 *   <li>{@code --client-env=FILE} takes assignments for {@code --env} from a file, in which each
 *       ends with a NUL byte.
 *   <li>{@code --client-images=FILE} adds the images of an earlier Job to this Job's record.
 * </ul>
 */
final class ClientSources {
  @Option(names = "--client-describe", hidden = true)
  boolean describesOnly;

  @Option(names = "--client-images", paramLabel = "FILE", hidden = true)
  private @Nullable Path images;

  @Option(names = "--client-env", paramLabel = "FILE", hidden = true)
  private @Nullable Path assignments;

  /**
   * Adds the assignments of Python's {@code env=}, which come in a file because they may be secret.
   */
  void addAssignments(WorkOptions work) {
    if (assignments == null) {
      return;
    }
    try {
      Stream<String> inFile =
          RawArguments.split(Files.readAllBytes(assignments)).stream().map(Bytes::text);
      Stream<String> typed = work.values().get(JobSettings.ENV).stream();
      work.set(JobSettings.ENV, Stream.concat(inFile, typed).toList());
    } catch (IOException e) {
      throw FileErrors.opening(assignments, e);
    }
  }

  /**
   * Writes the record of these sources, and how they differ from each record on standard input. A
   * record is one line, with tabs in place of its newlines.
   */
  void describe(WorkSources now, CliContext context) {
    List<String> earlier;
    try {
      earlier = new String(context.in().readAllBytes(), UTF_8).lines().toList();
    } catch (IOException e) {
      throw FileErrors.opening("standard input", e);
    }
    ClientEvents events = new ClientEvents(context.err());
    events.write("sources", "record", SourceRecord.of(now).text().replace('\n', '\t'));
    for (int at = 0; at < earlier.size(); at++) {
      SourceRecord record = SourceRecord.parse(earlier.get(at).replace('\t', '\n'));
      for (SourceChange change : record.changesSinceComplete(now)) {
        String name = change.name().replace(Source.VARIABLE, "");
        events.write(
            "changed", "since", Integer.toString(at), "role", change.role().name(), "name", name);
      }
    }
  }

  /**
   * Adds the images of earlier workers to the record of a Job that has just been adopted, and tells
   * the run if they differ.
   */
  void restoreImages(JobFiles files, WorkSources now, ForegroundRun run) {
    if (images == null) {
      return;
    }
    SourceRecord earlier;
    try {
      earlier = SourceRecord.parse(Files.readString(images));
    } catch (IOException e) {
      throw FileErrors.opening(images, e);
    }
    ResultSources.addImages(files, earlier);
    run.sourcesChanged(ResultSources.changes(files, now).only(Role.IMAGE::equals));
  }
}
