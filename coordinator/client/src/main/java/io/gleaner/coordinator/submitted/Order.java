package io.gleaner.coordinator.submitted;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.notation.JobName;
import java.util.List;
import java.util.function.Predicate;

/**
 * What is to be submitted.
 *
 * @param spec settings for which {@link LedgerSpec#isSubmitted} is true
 * @param keepMillis see {@link Submission#keepMillis}
 * @param parameters JSON, or no bytes
 * @param equalsParameters tells whether other JSON stands for an equal object. The order of a set,
 *     for example, differs between JVMs.
 * @param needsCallback see {@link Submission.End#needsCallback}
 */
public record Order(
    JobName job,
    LedgerSpec spec,
    long keepMillis,
    Bytes parameters,
    Predicate<Bytes> equalsParameters,
    boolean needsCallback,
    ColumnRecord.Kind kind,
    HandedOverItems items) {
  SmallList smallList(List<Bytes> list) {
    ColumnRecord columns = new ColumnRecord(kind, null);
    return new SmallList(
        list,
        items.fingerprintOf(list),
        list.isEmpty() ? columns : columns.withColumnsOf(list.getFirst()));
  }

  /** Throws unless an existing Job has these parameters and, for a collection, these items. */
  void requireSameAs(JobSnapshot existing, SubmittedInput input) {
    GleanerException.refuseIf(
        !treeOf(parameters).equals(treeOf(input.parameters()))
            && !equalsParameters.test(input.parameters()),
        "Job %s exists with other parameters, so nothing was submitted. Use another name, or delete that Job first. If several replicas submit one Job, keep the present time and random values out of its parameters."
            .formatted(job));
    items
        .collection()
        .ifPresent(list ->
            GleanerException.refuseIf(
                list.size() != existing.mark()
                    || !(input.fingerprint().isEmpty()
                        || input.fingerprint().equals(items.fingerprintOf(list))),
                "Job %s exists with other items (it has %s, and this list has %s), so nothing was submitted. Use another name, or delete that Job first. To get the existing Job whatever its items are, give the list as a Supplier, as in items(list::stream)."
                    .formatted(job, existing.mark(), list.size())));
  }

  private static String treeOf(Bytes json) {
    return json.size() == 0 ? "" : ListFingerprint.of(List.of(json), /* isJson= */ true);
  }
}
