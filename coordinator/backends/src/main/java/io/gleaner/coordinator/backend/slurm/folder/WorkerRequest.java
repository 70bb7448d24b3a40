package io.gleaner.coordinator.backend.slurm.folder;

import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.launch.SlotRange;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a run has asked Slurm for on behalf of one worker, as a later run needs to know it.
 *
 * @param optionsHash identifies the user's options for {@code sbatch}
 */
public record WorkerRequest(WorkerPlan plan, long optionsHash) {
  private static final Pattern TEXT =
      Pattern.compile(
          "([1-9][0-9]{0,7}) ([1-9][0-9]{0,7}) (-?[0-9]{1,10})(?: (" + Shape.FORMAT + "))?");

  static Optional<WorkerRequest> parse(String text) {
    Matcher fields = TEXT.matcher(text);
    if (!fields.matches()) {
      return Optional.empty();
    }
    SlotRange range =
        new SlotRange(0, Integer.parseInt(fields.group(1)), Integer.parseInt(fields.group(2)));
    Shape shape = fields.group(4) == null ? null : Shape.parse(fields.group(4));
    return Optional.of(
        new WorkerRequest(new WorkerPlan(range, shape), Long.parseLong(fields.group(3))));
  }

  String text() {
    Shape shape = plan.shape();
    return "%s %s %s%s"
        .formatted(
            plan.range().first(),
            plan.range().size(),
            optionsHash,
            shape == null ? "" : " " + shape.text());
  }
}
