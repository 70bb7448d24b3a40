package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.options.MetricsOptions;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code run} and {@code fill} share. */
public final class FillOptions {
  @Mixin public final ItemOptions items = new ItemOptions();
  @Mixin public final ResultOptions results = new ResultOptions();
  @Mixin public final ProgressOptions progress = new ProgressOptions();
  @Mixin public final MetricsOptions metrics = new MetricsOptions();
  @Mixin public final JobOptions job = new JobOptions();

  @Mixin public final PageOptions page = new PageOptions();

  @Option(
      names = "--on-end",
      paramLabel = "COMMAND",
      description =
          "Run this shell command when the Job ends. The command receives a summary of the Job as JSON on standard input. If the command does not exit with 0, Gleaner retries it for about ten minutes.")
  private @Nullable String onEnd;

  @Option(
      names = "--on-end-url",
      paramLabel = "URL",
      description =
          "POST a summary of the Job as JSON to this URL when the Job ends. If there is no 2xx response, Gleaner retries the request for about ten minutes.")
  private @Nullable URI onEndUrl;

  public void check() {
    results.check(items);
    items.fromClient = results.hasClient();
    page.check();
    boolean discards = job.policy().discardsResults();
    CommonOptions.require(
        !(discards && results.namesFile()),
        "With --discard-results there is nothing to write: leave --results and --joblog out.");
    CommonOptions.require(
        !(discards && items.fromQueue()),
        "--from-queue needs the results to know which messages have run: leave --discard-results out.");
    CommonOptions.require(
        !(discards && items.refresh),
        "--refresh compares results, and --discard-results keeps none. Without --refresh, --update retries the failed items, and --redo-all starts the Job anew.");
    CommonOptions.require(
        onEnd == null || onEndUrl == null, "Give --on-end or --on-end-url, not both.");
    endListener();
  }

  /** Returns whether the items are sorted before they start. */
  public boolean sortsItems() {
    return StartOrder.of(job.values(), items.haveColumns()).isPresent();
  }

  /** Returns the URIs among these options, which may hold passwords. */
  public List<String> uris() {
    return onEndUrl == null ? List.of() : List.of(onEndUrl.toString());
  }

  /** Returns the command or URL to notify of the Job's end, or null if there is none. */
  public @Nullable EndListener endListener() {
    return onEndUrl != null
        ? EndListener.url(onEndUrl)
        : onEnd != null ? EndListener.command(onEnd, null) : null;
  }
}
