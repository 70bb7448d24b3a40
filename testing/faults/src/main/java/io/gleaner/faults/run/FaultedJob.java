package io.gleaner.faults.run;

import io.gleaner.faults.check.Invariants;
import io.gleaner.faults.check.Takeovers;
import io.gleaner.faults.check.Violation;
import io.gleaner.faults.evidence.Delivery;
import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.LedgerEnd;
import io.gleaner.faults.evidence.LedgerReader;
import io.gleaner.faults.evidence.RunFiles;
import io.gleaner.faults.fault.Fault;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.schedule.Planned;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.SshHosts;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one Job under faults and checks the evidence that it leaves. */
public final class FaultedJob {
  private static final Duration DELETING = Duration.ofMinutes(2);
  private static final Duration ALL_GONE_WITHIN = Duration.ofSeconds(30);

  private final Path gleaner;
  private final Backend backend;
  private final @Nullable SshHosts hosts;
  private final List<Fault> kinds;
  private final BooleanSupplier stopped;

  /**
   * Creates a runner without starting anything.
   *
   * @param gleaner the program under test
   * @param backend the servers, which must be running
   * @param hosts where the workers run, or null for this machine
   * @param kinds the kinds of fault that a schedule's numbers refer to
   * @param stopped returns true if the run must be abandoned
   */
  public FaultedJob(
      Path gleaner,
      Backend backend,
      @Nullable SshHosts hosts,
      List<Fault> kinds,
      BooleanSupplier stopped) {
    this.gleaner = gleaner;
    this.backend = backend;
    this.hosts = hosts;
    this.kinds = kinds;
    this.stopped = stopped;
  }

  /**
   * Runs the Job, injects the faults and checks the invariants.
   *
   * @param run the run's number in the soak
   * @param seed determines the items
   * @param path the run's folder, which is deleted if there is no violation
   * @throws CancellationException if the run was abandoned; its processes are then gone, and its
   *     folder remains
   */
  public RunOutcome run(int run, long seed, Shape shape, List<Planned> schedule, Path path) {
    List<Shape.Item> items = shape.list(seed);
    String job =
        "faults-%d-%s".formatted(run, Long.toString(ProcFs.uptimeMillis(), Character.MAX_RADIX));
    Path shared = hosts == null ? path : hosts.sharedFolder().resolve(job);
    RunFolder folder = RunFolder.create(path, shared, items);
    UserFiles userFiles = UserFiles.plant(path, job);
    Journal journal = new Journal(folder.journal());
    Program program = new Program(gleaner, backend, job, folder, shape, hosts);
    long began = System.nanoTime();
    try (JobProcesses stage =
            new JobProcesses(backend, job, journal, program, folder, shape, hosts);
        Mending mending =
            new Mending(
                stage, folder, () -> ledger(job), shape.deaths() == Deaths.RETRIED_ON_THE_WAY);
        StandstillWatch standstills = watchStandstills(stage, folder, job)) {
      Injector injector =
          new Injector(
              stage,
              journal,
              kinds,
              shape.leaseMillis(),
              () -> stage.jobEnded() || stopped.getAsBoolean());
      stage.start();
      standstills.start();
      if (shape.deaths().retried()) {
        mending.start();
      }
      if (shape.workload().leasesGrow()) {
        // A long outage would be wasted on a run that is still starting.
        stage.awaitWorking();
      }
      injector.play(schedule);
      BooleanSupplier nothingToWaitFor = () -> stage.allEnded() || stopped.getAsBoolean();
      boolean ended = new EndOfRun(folder, shape.boundMillis(items)).await(nothingToWaitFor);
      if (stopped.getAsBoolean()) {
        throw new CancellationException("run " + run + " was given up");
      }
      journal.note(EventKind.OVER, "-", ended ? "ended" : "late");
      Evidence evidence = collect(shape, items, folder, userFiles, job, stage.deliveries());
      standstills.stop();
      List<Violation> violations = new ArrayList<>(standstills.violations());
      violations.addAll(Invariants.check(evidence));
      if (violations.isEmpty()) {
        violations = checkDeletion(stage.delete(), userFiles);
      }
      if (violations.isEmpty()) {
        folder.delete();
      } else {
        folder.keepJournal();
      }
      return new RunOutcome(
          run,
          shape.all(),
          evidence.of(EventKind.START).size(),
          (System.nanoTime() - began) / 1_000_000,
          ProcFs.load(),
          withHandlersOwn(injector.injected(), evidence),
          exits(evidence),
          Takeovers.of(evidence),
          violations,
          path);
    }
  }

  private StandstillWatch watchStandstills(JobProcesses stage, RunFolder folder, String job) {
    long began = ProcFs.uptimeMillis();
    return new StandstillWatch(
        () ->
            RunFiles.journal(folder.journal()).stream()
                .filter(JournalEvent::byHandler)
                .mapToLong(JournalEvent::millis)
                .max()
                .orElse(began),
        () -> hasVerdict(job),
        () -> stage.user().status(folder.log("status.json")));
  }

  private boolean hasVerdict(String job) {
    try {
      return List.of("COMPLETE", "FAILED").contains(ledger(job).phase());
    } catch (UncheckedIOException down) {
      // A fault has taken Redis down since the status was read.
      return false;
    }
  }

  private Evidence collect(
      Shape shape,
      List<Shape.Item> items,
      RunFolder folder,
      UserFiles userFiles,
      String job,
      List<Delivery> deliveries) {
    List<String> left = processesWith("GLEANER_JOB=" + job);
    return new Evidence(
        shape.all(),
        shape.leaseMillis(),
        shape.concurrency(),
        shape.speculates(),
        shape.workload(),
        hosts != null,
        shape.boundMillis(items),
        shape.fates(),
        ExitsInLogs.added(RunFiles.journal(folder.journal()), folder.workerLogs(job)),
        RunFiles.results(folder.results()),
        deliveries,
        userFiles.otherOutputs(),
        userFiles.harmed(),
        ledger(job),
        Stream.concat(left.stream(), leftBehind(folder).stream()).toList());
  }

  /** Returns the processes that outlive the Job for too long, such as ssh clients and agents. */
  private List<String> leftBehind(RunFolder folder) {
    return Polling.until(ALL_GONE_WITHIN, () -> processes(folder).isEmpty())
        ? List.of()
        : processes(folder);
  }

  private List<String> processes(RunFolder folder) {
    List<String> all = new ArrayList<>(processesWith("XDG_STATE_HOME=" + folder.state()));
    if (hosts != null) {
      all.addAll(hosts.processes());
    }
    return all;
  }

  private static List<String> processesWith(String assignment) {
    return ProcFs.withVariable(assignment).stream()
        .map(pid -> pid + " " + String.join(" ", ProcFs.commandLine(pid)))
        .toList();
  }

  private LedgerEnd ledger(String job) {
    return LedgerReader.read(backend.ledger().port(), backend.secret(), job);
  }

  private static Map<String, Integer> withHandlersOwn(
      Map<String, Integer> injected, Evidence evidence) {
    Map<String, Integer> all = new TreeMap<>(injected);
    all.put("handler kills its own worker", evidence.of(EventKind.SUICIDE).size());
    all.put(
        "handler fails",
        (int) evidence.of(EventKind.END).stream().filter(e -> !e.detail().equals("0")).count());
    all.put("handler exits with 0 on SIGTERM", evidence.of(EventKind.QUIT).size());
    all.put("handler has a backup", backups(evidence));
    all.put(
        "handler continues from a checkpoint",
        (int) evidence.of(EventKind.START).stream().filter(e -> !e.detail().equals("0")).count());
    all.put("handler never succeeds", evidence.fates().doomed().size());
    all.put("handlers mended, dead letters put back", evidence.retries());
    return all;
  }

  /** Counts the starts after which an older attempt of the same item kept running. */
  private static int backups(Evidence evidence) {
    return (int)
        evidence.of(EventKind.START).stream()
            .filter(start ->
                evidence.events().subList(start.line(), evidence.events().size()).stream()
                    .anyMatch(event ->
                        event.byHandler()
                            && event.index() == start.index()
                            && event.token() < start.token()))
            .count();
  }

  private static Map<String, Integer> exits(Evidence evidence) {
    Map<String, Integer> exits = new TreeMap<>();
    for (JournalEvent exit : evidence.ends()) {
      String by = exit.kind() == EventKind.GONE ? "launched worker " : "worker ";
      String who = exit.worker().startsWith(JournalEvent.COORDINATOR) ? "coordinator " : by;
      who = exit.worker().startsWith(JournalEvent.RETRY) ? "retry " : who;
      exits.merge(who + exit.detail(), 1, Integer::sum);
    }
    return exits;
  }

  private static List<Violation> checkDeletion(Process delete, UserFiles userFiles) {
    List<String> found = new ArrayList<>();
    if (!Polling.until(DELETING, () -> !delete.isAlive())) {
      delete.destroyForcibly();
      found.add("gleaner delete did not end");
    } else if (delete.exitValue() != 0) {
      found.add("gleaner delete exited with " + delete.exitValue());
    }
    userFiles.harmed().forEach(name -> found.add(name + " was deleted or changed"));
    return Violation.of("The Job can be deleted, and your files stay", found);
  }
}
