package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and the work of {@code gleaner create}. */
public final class CreateCommand extends CommonOptions {
  private static final String USAGE =
      "Give -f FILE, job NAME --from=cronjob/NAME, configmap NAME or secret generic NAME.";

  @Parameters(
      paramLabel = "TYPE NAME",
      arity = "0..*",
      description = "job NAME, configmap NAME or secret generic NAME.")
  private final List<String> words = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "cronjob/NAME",
      description = "Create the Job from this CronJob's template.")
  private @Nullable String from;

  @Mixin private final ManifestFiles files = new ManifestFiles();
  @Mixin private final ConfigEntries entries = new ConfigEntries();
  @Mixin private final ObjectSubmission submission = new ObjectSubmission();

  public void run() {
    Kind kind = words.isEmpty() ? null : Kind.named(words.get(0)).orElse(null);
    boolean holdsData = kind != null && kind.holdsData();
    require(files.names.isEmpty() != words.isEmpty(), USAGE);
    require(
        holdsData || entries.isEmpty(),
        "--from-literal, --from-file and --from-env-file are for a configmap or a secret.");
    if (from != null) {
      createFromCronJob(kind, ObjectNames.keys(List.of(from)).get(0));
    } else if (words.isEmpty()) {
      submission.create(files.readForCreate(context), this);
    } else if (kind == Kind.CONFIG_MAP && words.size() == 2) {
      submission.create(entries.manifest(new ObjectKey(kind, words.get(1)), context), this);
    } else if (kind == Kind.SECRET && words.size() == 3 && words.get(1).equals("generic")) {
      submission.create(entries.manifest(new ObjectKey(kind, words.get(2)), context), this);
    } else {
      throw GleanerException.configuration(USAGE);
    }
  }

  private void createFromCronJob(@Nullable Kind kind, ObjectKey source) {
    require(
        kind == Kind.JOB && words.size() == 2 && source.kind() == Kind.CRON_JOB,
        "--from creates only a job, and only from a cronjob: gleaner create job NAME --from=cronjob/NAME.");
    submission.createFromCronJob(source.name(), words.get(1), this);
  }
}
