package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments of {@code suspend} and {@code resume}: applied objects, or the Job of a run. */
public class Suspension extends CommonOptions {
  @Mixin final ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "NAME|TYPE/NAME",
      arity = "1..*",
      description = "The name of a Job started by run or fill, or applied objects as TYPE/NAME.")
  final List<String> words = new ArrayList<>();

  /** Returns the Job that the arguments name, or nothing if they name objects by their type. */
  final Optional<JobName> job() {
    String first = words.get(0);
    // A word that names an object type is taken for that type, as in the other commands.
    boolean plain = words.size() == 1 && !first.contains("/") && Kind.named(first).isEmpty();
    return plain ? Optional.of(new JobName(first)) : Optional.empty();
  }

  /** Throws if the Job has ended, with a message that there is nothing to {@code verb}. */
  static void requireActive(JobSnapshot job, String verb) {
    if (job.ended()) {
      throw GleanerException.permanent(
          "%s There is nothing to %s.".formatted(Verdict.sentence(job), verb));
    }
  }

  /**
   * Returns whether the Job was made by a fill, so that nothing of Gleaner's starts its workers.
   */
  static boolean hasSeparateWorkers(JobSession session) {
    return !LedgerParameters.of(session.spec()).namesWork() && !session.spec().isSubmitted();
  }
}
