package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.DeadHost;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.notation.JobName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code gleaner declare-dead} command. */
@Command(
    name = "declare-dead",
    description = {
      "Stop waiting for a lost host, and run its items elsewhere now.",
      "Use this only if you know that nothing runs there. Otherwise an item may run twice at once, although only one result is recorded."
    },
    footer = "  gleaner declare-dead renders lab2")
public final class DeclareDeadCommand extends CommonOptions implements Runnable {
  @Parameters(index = "0", paramLabel = "NAME", description = "The Job's name.")
  private @Nullable JobName name;

  @Parameters(
      index = "1",
      paramLabel = "HOST",
      description = "The host or node, as the run and gleaner status name it.")
  private @Nullable String host;

  @Override
  public void run() {
    locator().attach(Objects.requireNonNull(name), "declare-dead", this::declare);
  }

  private void declare(JobAttachment job) {
    int freed = DeadHost.declare(job.session(), Objects.requireNonNull(host));
    context.say(
        "%s is declared dead, which frees %s.%s"
            .formatted(host, Texts.count(freed, "item"), job.servers().toGoOn()));
  }
}
