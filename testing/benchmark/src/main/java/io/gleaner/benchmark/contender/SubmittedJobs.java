package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.crowd.Service;
import io.gleaner.benchmark.crowd.Service.Scenario;
import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Submits Jobs through the Java API, and serves them with a client's worker. */
final class SubmittedJobs {
  private static final int IDLE_JOBS = 5;
  private static final int SMALL_JOBS = 1_000;
  private static final int LARGE_JOB = 3_000_000;
  private static final int LONG_LIST = 10_000_000;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);

  private final Site site;

  SubmittedJobs(Site site) {
    this.site = site;
  }

  List<Workload> all() {
    int small = site.size(SMALL_JOBS);
    int large = site.size(LARGE_JOB);
    int list = site.size(LONG_LIST);
    return List.of(
        Workload.of(
            IDLE_JOBS,
            "Jobs for an idle worker: the longest time from calling `submit()` to the first item",
            gleaner(Scenario.FIRST_ITEM, IDLE_JOBS)),
        Workload.of(
            small,
            "Jobs of %s items: the time for each".formatted(Service.SMALL_JOB),
            once(gleaner(Scenario.SMALL_JOBS, small))),
        Workload.of(
            large,
            "items in one Job, from its seal to its last item",
            gleaner(Scenario.LARGE_SUBMITTED, large),
            new Contender(
                "`fill()` and `Gleaner.worker`",
                site.missingServers(),
                () -> time(site.current(), Scenario.LARGE_FILLED, large))),
        Workload.of(
            list, "items submitted, without a worker", once(gleaner(Scenario.LONG_LIST, list))));
  }

  private Stream<Contender> gleaner(Scenario scenario, int count) {
    return site.gleaners(site.missingServers(), each -> time(each, scenario, count));
  }

  private static Stream<Contender> once(Stream<Contender> contenders) {
    return contenders.map(it -> new Contender(it.name(), it.missing(), it.run(), /* once= */ true));
  }

  private Timing time(Checkout checkout, Scenario scenario, int count)
      throws IOException, InterruptedException {
    String line =
        "exec java -Xmx256m -XX:+ExitOnOutOfMemoryError -Dlogback.configurationFile='%s' -cp '%s:%s/../lib/*' %s %s %s"
            .formatted(
                site.resource("service-logback.xml"),
                site.built("classes"),
                checkout.program().getParent(),
                Service.class.getName(),
                scenario,
                count);
    try (Running service = site.startOnServers(checkout, line)) {
      if (!service.endsWithin(TIME_LIMIT)) {
        throw service.failed("it did not end within " + TIME_LIMIT.toSeconds() + " s");
      }
      service.await();
      String result =
          service
              .output()
              .lines()
              .filter(it -> it.startsWith(Service.RESULT))
              .findFirst()
              .orElseThrow(() -> service.failed("it printed no time"));
      long nanos = Long.parseLong(result.substring(Service.RESULT.length()));
      return new Timing(nanos / 1e9, /* stopped= */ false);
    }
  }
}
