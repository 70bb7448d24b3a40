package io.gleaner.faults.run;

import io.gleaner.faults.evidence.Delivery;
import io.gleaner.faults.evidence.DeliveryReader;
import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.LedgerReader;
import io.gleaner.faults.evidence.RunFiles;
import io.gleaner.faults.fault.FaultSite;
import io.gleaner.faults.fault.Target;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.proxy.Wires;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.ItemQueue;
import io.gleaner.faults.servers.SshHosts;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of one Job: its coordinators, the workers that they launch, and the workers that
 * the harness starts itself.
 */
final class JobProcesses implements FaultSite, AutoCloseable {
  private static final int FAILED = 3;
  private static final Duration WORKER_TIMEOUT = Duration.ofMinutes(1);

  private final Backend backend;
  private final String job;
  private final Journal journal;
  private final Program program;
  private final RunFolder folder;
  private final InetAddress proxyAddress;
  private final Wires coordinatorWires;
  private final List<Wires> loneWires = new ArrayList<>();
  private final List<Kept> lone = new ArrayList<>();
  private final List<Kept> coordinators = new ArrayList<>();
  private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
  private final LaunchedWorkers launched;
  private final UserCommands user;
  private final int verdict;
  private final Kept retry;
  private boolean retried;

  JobProcesses(
      Backend backend,
      String job,
      Journal journal,
      Program program,
      RunFolder folder,
      Shape shape,
      @Nullable SshHosts hosts) {
    this.backend = backend;
    this.job = job;
    this.journal = journal;
    this.program = program;
    this.folder = folder;
    this.proxyAddress = hosts == null ? InetAddress.getLoopbackAddress() : hosts.thisMachine();
    this.launched = new LaunchedWorkers(job, journal);
    this.coordinatorWires = wires();
    this.user =
        new UserCommands(
            program,
            wires(),
            journal,
            shape,
            () -> LedgerReader.lastToken(backend.ledger().port(), backend.secret(), job));
    this.verdict = shape.fates().exitCode();
    this.retry = new Kept(JournalEvent.RETRY, journal, id -> program.retry(id, coordinatorWires));
    coordinators.add(coordinator(JournalEvent.COORDINATOR));
    // Over SSH the harness starts no workers itself, so the Job ends only if lost hosts rejoin.
    int byHand = hosts == null ? shape.lone() : 0;
    for (int i = 1; i <= byHand; i++) {
      Wires own = wires();
      loneWires.add(own);
      lone.add(new Kept("alone-" + i, journal, id -> program.worker(id, own)));
    }
  }

  private Wires wires() {
    return Wires.to(backend.broker().port(), backend.ledger().port(), proxyAddress);
  }

  private Kept coordinator(String name) {
    return new Kept(
        name, journal, id -> program.coordinator(id, coordinatorWires), this::recordDelivery);
  }

  private void recordDelivery(String id, int exitCode) {
    deliveries.add(DeliveryReader.read(id, exitCode, folder.results(), folder.log(id)));
  }

  /** Returns what each coordinator had delivered when it exited. */
  List<Delivery> deliveries() {
    return List.copyOf(deliveries);
  }

  void start() {
    launched.watch();
    coordinators.get(0).start();
    lone.forEach(Kept::start);
  }

  /** Returns true if a coordinator has exited with the expected verdict. */
  synchronized boolean jobEnded() {
    return coordinators.stream().anyMatch(kept -> kept.endedWith(verdict));
  }

  /**
   * Returns true if no process is running, and all that the harness started have exited with the
   * expected verdict.
   */
  synchronized boolean allEnded() {
    return kept().allMatch(kept -> kept.endedWith(verdict))
        && launched.targets().isEmpty()
        && (!retried || retry.endedWith(0));
  }

  /** Returns the processes that have exited because the Job had failed. */
  synchronized List<Kept> failed() {
    return kept().filter(kept -> kept.endedWith(FAILED)).toList();
  }

  /** Returns true if all processes have exited because the Job had failed. */
  synchronized boolean allFailed() {
    return kept().allMatch(kept -> kept.endedWith(FAILED)) && launched.targets().isEmpty();
  }

  /**
   * Runs {@code gleaner retry} until it succeeds. Does nothing if a retry is already in progress.
   */
  synchronized void retry() {
    if (!retried) {
      retried = true;
      retry.start();
    } else {
      retry.again();
    }
  }

  private Stream<Kept> kept() {
    return Stream.concat(coordinators.stream(), lone.stream());
  }

  /** Starts {@code gleaner delete}, which removes the Job and its queues from the servers. */
  Process delete() {
    return program.delete(coordinatorWires);
  }

  @Override
  public Backend backend() {
    return backend;
  }

  @Override
  public List<Target> lone() {
    return lone.stream().map(Kept::target).flatMap(Optional::stream).toList();
  }

  @Override
  public List<Target> launched() {
    return launched.targets();
  }

  @Override
  public List<Target> awaitWorking() {
    Polling.until(WORKER_TIMEOUT, () -> jobEnded() || !working().isEmpty());
    return working();
  }

  private List<Target> working() {
    Set<String> started =
        RunFiles.journal(journal.file()).stream()
            .filter(JournalEvent::byHandler)
            .map(JournalEvent::worker)
            .collect(Collectors.toSet());
    return launched().stream().filter(worker -> started.contains(worker.id())).toList();
  }

  @Override
  public synchronized List<Target> coordinators() {
    return coordinators.stream().map(Kept::target).flatMap(Optional::stream).toList();
  }

  @Override
  public List<Wires> loneWires() {
    return loneWires;
  }

  @Override
  public Wires coordinatorWires() {
    return coordinatorWires;
  }

  @Override
  public synchronized Target secondCoordinator() {
    Kept second = coordinator(JournalEvent.COORDINATOR + (coordinators.size() + 1));
    coordinators.add(second);
    second.start();
    return second.target().orElse(new Target(JournalEvent.COORDINATOR + coordinators.size(), 0));
  }

  @Override
  public synchronized void holdRestarts(boolean held) {
    coordinators.forEach(kept -> kept.hold(held));
  }

  @Override
  public void setBroken(String host, boolean broken) {
    folder.setBroken(host, broken);
  }

  @Override
  public ItemQueue queue() {
    return ItemQueue.of(backend, job);
  }

  @Override
  public UserCommands user() {
    return user;
  }

  @Override
  public void note(EventKind kind, String worker, String detail) {
    journal.note(kind, worker, detail);
  }

  @Override
  public void close() {
    synchronized (this) {
      coordinators.forEach(Kept::kill);
    }
    lone.forEach(Kept::kill);
    retry.kill();
    launched.close();
    // Kill the remaining launched workers and handlers, including frozen ones.
    Signal.KILL.send(
        ProcFs.pids().stream()
            .filter(pid ->
                ProcFs.commandLine(pid).contains(job)
                    || ProcFs.hasVariable(pid, "GLEANER_JOB=" + job))
            .filter(pid -> pid != ProcessHandle.current().pid())
            .toList());
    loneWires.forEach(Wires::close);
    coordinatorWires.close();
    user.wires().close();
  }
}
