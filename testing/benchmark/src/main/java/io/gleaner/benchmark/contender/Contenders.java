package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Measure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Finds the workloads and contenders of each measure. */
public final class Contenders {
  private Contenders() {}

  /** Returns a measure's workloads, in the order of the report's rows. */
  public static List<Workload> of(Measure measure, Site site) throws IOException {
    return switch (measure) {
      case WHOLE -> new WholeRuns(site).all();
      case PYTHON -> new PythonCalls(site).maps();
      case LATENCY -> new PythonCalls(site).latencies();
      case ASYNC -> List.of(new WebCalls(site).workload());
      case JOBLIB -> List.of(new PythonCalls(site).gridSearch());
      case RUN -> List.of(new WholeRuns(site).shortRun());
      case OUTPUT -> List.of(new LargeOutputs(site).workload());
      case REFRESH -> List.of(new Refreshes(site).workload());
      case SSH -> new SshRuns(site).all();
      case SOFTWARE -> new SoftwareRuns(site).all();
      case DISTANCE -> new DistantRuns(site).idleSlots();
      case TRANSFER -> new DistantRuns(site).transfers();
      case UNEVEN -> new UnevenRuns(site).all();
      case MEMORY -> List.of(new WholeRuns(site).withMemory());
      case CONTAINER -> new ContainerRuns(site).all();
      case KUBERNETES -> new KubernetesRuns(site).all();
      case CELERY -> new PythonCalls(site).againstCelery();
      case FILL -> new QueueRates(site).fill();
      case DRAIN -> new QueueRates(site).drain();
      case SLEEPS -> new SleepingItems(site).all();
      case BACKFILL -> new Backfills(site).all();
      case INTAKE -> new Intakes(site).all();
      case SUBMITTED -> new SubmittedJobs(site).all();
      case SMALL -> new SubmittedJobs(site).small();
      case CALLS, WORKERS, QUIET -> throw new IllegalArgumentException(measure + " has no peers");
    };
  }

  /** Returns what the report should say about a measure's programs or hosts, if anything. */
  public static Optional<String> note(Measure measure, Site site) throws IOException {
    return switch (measure) {
      case PYTHON, LATENCY, JOBLIB, CELERY -> new PythonCalls(site).versions();
      case ASYNC -> new WebCalls(site).memory();
      case REFRESH -> Refreshes.versions();
      case SSH, SOFTWARE, DISTANCE, TRANSFER, UNEVEN -> site.sshNote();
      case KUBERNETES -> new KubernetesRuns(site).images();
      case WHOLE,
          RUN,
          OUTPUT,
          MEMORY,
          CONTAINER,
          FILL,
          DRAIN,
          SLEEPS,
          BACKFILL,
          INTAKE,
          SUBMITTED,
          SMALL,
          CALLS,
          WORKERS,
          QUIET ->
          Optional.empty();
    };
  }
}
