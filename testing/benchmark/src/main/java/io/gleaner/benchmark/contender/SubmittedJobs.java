package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.crowd.Service;
import io.gleaner.benchmark.crowd.Service.Scenario;
import io.gleaner.benchmark.crowd.ServiceCalls;
import io.gleaner.benchmark.measure.ClientCall;
import io.gleaner.benchmark.measure.Growth;
import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Submits Jobs through the Java API, and serves them with a client's worker. */
public final class SubmittedJobs {
  private static final int IDLE_JOBS = 5;
  private static final int SMALL_JOBS = 1_000;
  private static final int JOBS_ONE_BY_ONE = 200;
  private static final int WHOLE_JOB = 1_000_000;
  private static final int LARGE_JOB = 3_000_000;
  private static final int LONG_LIST = 10_000_000;
  private static final int ORDINARY_SCALE = 100;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);

  private final Site site;
  private final Map<Checkout, Path> compiled = new HashMap<>();

  public SubmittedJobs(Site site) {
    this.site = site;
  }

  List<Workload> all() {
    int whole = site.size(WHOLE_JOB);
    int large = site.size(LARGE_JOB);
    int list = site.size(LONG_LIST);
    return List.of(
        Workload.of(
            IDLE_JOBS,
            "Jobs for an idle worker: the longest time from calling `submit()` to the first item",
            gleaner(Scenario.FIRST_ITEM, IDLE_JOBS)),
        Workload.of(
            whole,
            "items in one Job, from calling `submit()` to `onEnd`",
            gleaner(Scenario.WHOLE_JOB, whole)),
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

  List<Workload> small() {
    return List.of(
        besideFlows(Scenario.SMALL_JOBS, SMALL_JOBS, "Jobs from eight threads: Jobs a second")
            .asRate(),
        besideFlows(
            Scenario.ONE_SMALL_JOB,
            JOBS_ONE_BY_ONE,
            "Jobs one by one: the median from calling `submit()` to `onEnd`, ms"));
  }

  private Workload besideFlows(Scenario scenario, int fullCount, String what) {
    int count = site.size(fullCount);
    String line = "exec node '%s/flows.mjs' %s %s".formatted(site.built("bullmq"), scenario, count);
    return Workload.of(
        count,
        what,
        gleaner(scenario, count),
        new Contender(
            "BullMQ's flows", site.missingPeer("bullmq"), () -> time(site.current(), line)));
  }

  /** Measures the calls of a client at two sizes. */
  public List<Growth> calls() throws IOException, InterruptedException {
    int scale = site.size(ORDINARY_SCALE);
    String line = java(site.current(), site.built("classes"), ServiceCalls.class) + " " + scale;
    return results(site.current(), line).stream()
        .map(result -> result.split(" ", 3))
        .map(words ->
            new Growth(
                ClientCall.valueOf(words[0]).description(scale),
                Double.parseDouble(words[1]),
                Double.parseDouble(words[2])))
        .toList();
  }

  private Stream<Contender> gleaner(Scenario scenario, int count) {
    return site.gleaners(site.missingServers(), each -> time(each, scenario, count));
  }

  private static Stream<Contender> once(Stream<Contender> contenders) {
    return contenders.map(it -> new Contender(it.name(), it.missing(), it.run(), /* once= */ true));
  }

  private Timing time(Checkout checkout, Scenario scenario, int count)
      throws IOException, InterruptedException {
    String java = java(checkout, serviceFor(checkout), Service.class);
    return time(checkout, "%s %s %s".formatted(java, scenario, count));
  }

  /** Another version may have other types in its API, so the service is compiled against it. */
  private Path serviceFor(Checkout checkout) throws IOException, InterruptedException {
    if (checkout.equals(site.current())) {
      return site.built("classes");
    }
    Path classes = compiled.get(checkout);
    if (classes == null) {
      classes = Files.createTempDirectory(site.folder(), "service");
      String line =
          "exec javac -proc:none -cp '%s' -sourcepath '%s' -d '%s' '%2$s/%s.java'"
              .formatted(
                  checkout.libraries(),
                  site.sources(),
                  classes,
                  Service.class.getName().replace('.', '/'));
      try (Running compiler = site.start(checkout, line, Script.NO_INPUT)) {
        compiler.await();
      }
      compiled.put(checkout, classes);
    }
    return classes;
  }

  private String java(Checkout checkout, Path classes, Class<?> main) throws IOException {
    return "exec java -Xmx256m -XX:+ExitOnOutOfMemoryError -Dlogback.configurationFile='%s' -cp '%s:%s' %s"
        .formatted(
            site.resource("service-logback.xml"), classes, checkout.libraries(), main.getName());
  }

  private Timing time(Checkout checkout, String line) throws IOException, InterruptedException {
    long nanos = Long.parseLong(results(checkout, line).getFirst());
    return new Timing(nanos / 1e9, /* stopped= */ false);
  }

  /** Runs a program, and returns what follows each {@link Service#RESULT} in its output. */
  private List<String> results(Checkout checkout, String line)
      throws IOException, InterruptedException {
    try (Running service = site.startOnServers(checkout, line)) {
      if (!service.endsWithin(TIME_LIMIT)) {
        throw service.failed("it did not end within " + TIME_LIMIT.toSeconds() + " s");
      }
      service.await();
      List<String> results =
          service
              .output()
              .lines()
              .filter(it -> it.startsWith(Service.RESULT))
              .map(it -> it.substring(Service.RESULT.length()))
              .toList();
      if (results.isEmpty()) {
        throw service.failed("it printed no result");
      }
      return results;
    }
  }
}
