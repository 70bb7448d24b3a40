package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.runtime.EndNotice.EndListener;
import io.gleaner.options.MetricsOptions;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of who fills a Job from here, and may stay until its end. */
final class FillOptions {
  @Mixin final ItemOptions items = new ItemOptions();
  @Mixin final ResultOptions results = new ResultOptions();
  @Mixin final ProgressOptions progress = new ProgressOptions();
  @Mixin final MetricsOptions metrics = new MetricsOptions();
  @Mixin final JobOptions job = new JobOptions();

  @Mixin final PageOptions page = new PageOptions();

  @Option(
      names = "--on-end",
      paramLabel = "COMMAND",
      description =
          "Run this in a shell when the job has ended, with its figures and the first failures as"
              + " JSON on standard input; again until it exits with 0, for about ten minutes.")
  private @Nullable String onEnd;

  @Option(
      names = "--on-end-url",
      paramLabel = "URL",
      description = "The same as a POST to a web server, until that answers with 2xx.")
  private @Nullable URI onEndUrl;

  void check() {
    results.check(items);
    page.check();
    CommonOptions.require(
        onEnd == null || onEndUrl == null, "Give --on-end or --on-end-url, not both.");
    var unused = endListener();
    job.check();
  }

  /** An address may hold a password. */
  List<String> uris() {
    return onEndUrl == null ? List.of() : List.of(onEndUrl.toString());
  }

  /** Who is to hear of the Job's end, if anybody is. */
  @Nullable EndListener endListener() {
    return onEndUrl != null
        ? EndListener.url(onEndUrl)
        : onEnd != null ? EndListener.command(onEnd, null) : null;
  }
}
