package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.backend.ssh.HostConnector.Down;
import io.gleaner.coordinator.backend.ssh.HostConnector.LeftOut;
import io.gleaner.coordinator.backend.ssh.HostConnector.Starting;
import io.gleaner.coordinator.backend.ssh.HostConnector.State;
import io.gleaner.coordinator.backend.ssh.HostConnector.Up;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.WorkerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The workers of a Job on all of its SSH hosts. The run goes on while any host can work. */
final class HostPool implements WorkerPool {
  /** How long a run that is ending waits for a host that does not answer. */
  static final Duration SILENCE_AT_END = Duration.ofSeconds(4);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
  private static final long TIE_TIMEOUT_MILLIS = 500;

  /** How long after the first host is up the capacity is reported without the slower ones. */
  private static final Duration SLOW_HOSTS_TIMEOUT = Duration.ofSeconds(3);

  private final SshSettings settings;
  private final List<HostWorkers> hosts;
  private final HostLauncher launcher;
  private final Notices notices;

  /** Without this hook, a Java program that exits would leave its workers as a killed one does. */
  private final Thread atExit = new Thread(() -> tieWorkers().join(), "tie-workers");

  private OptionalInt parallelism;
  private OptionalInt capacity = OptionalInt.empty();
  private @Nullable Instant firstUpAt;
  private boolean over;
  private boolean anyUsed;
  private boolean explainedScratchFolder;
  private long failedBefore = -1;
  private Optional<String> failure = Optional.empty();

  /** When the run gives up because no host is up, or null while one is. */
  private @Nullable Instant deadline;

  HostPool(SshSettings settings, List<HostWorkers> hosts, HostLauncher launcher, Notices notices) {
    this.settings = settings;
    this.hosts = hosts;
    this.launcher = launcher;
    this.notices = notices;
    this.parallelism = settings.parallelism();
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    Map<String, WorkerInfo> live = new HashMap<>();
    job.workers().stream().filter(job::isLive).forEach(it -> live.put(it.info().id(), it.info()));
    for (HostWorkers workers : hosts) {
      workers.agents.observe(live.keySet());
      workers.adopt(now);
    }
    // Whoever cancels a Job does not want to wait for the leases of a lost host.
    over =
        job.view().isOver()
            || (job.view().reason().equals(JobView.CANCELLED) && lostHostHoldsLeases());
    if (job.ended()) {
      // The workers exit by themselves.
      abandonSilentHosts();
    } else if (job.view().suspended()) {
      deadline = null;
      hosts.forEach(HostWorkers::stopAll);
    } else {
      List<State> states = hosts.stream().map(HostWorkers::state).toList();
      if (ready) {
        provideSlots(states, live, now);
        anyUsed |= status().atWork() > 0;
      }
      updateCapacity(states, now);
      requireHosts(states, now);
    }
    hosts.forEach(HostWorkers::announceIfLeftOut);
    explainScratchFolder(job);
  }

  /** Names the likeliest reason why an item that works here has failed on a host. */
  private void explainScratchFolder(JobSnapshot job) {
    failedBefore = failedBefore < 0 ? job.failed() : failedBefore;
    if (job.failed() > failedBefore && !explainedScratchFolder) {
      explainedScratchFolder = true;
      hosts.stream()
          .filter(HostWorkers::usesScratchFolder)
          .findFirst()
          .ifPresent(it ->
              notices.say(
                  "%s does not share this folder, so commands there find only that host's own files and those that are sent. If an item has failed for lack of a file, %s."
                      .formatted(it.host.name(), launcher.word(Remedy.SEND_FILE))));
    }
  }

  private boolean lostHostHoldsLeases() {
    return hosts.stream()
        .anyMatch(it -> it.agents.holdLeases() && !(it.connector.state() instanceof Up));
  }

  private void provideSlots(List<State> states, Map<String, WorkerInfo> heartbeats, Instant now) {
    int[] shares = shares(states);
    if (parallelism.isPresent()) {
      divideSlots(parallelism.getAsInt(), shares, heartbeats, now);
      return;
    }
    for (int at = 0; at < hosts.size(); at++) {
      hosts.get(at).provide(shares[at], now);
    }
  }

  /** Returns how many slots each host should have. A host that is not up has none. */
  private int[] shares(List<State> states) {
    int[] shares = HostShares.divide(parallelism.orElse(0), claims(states));
    for (int at = 0; at < shares.length; at++) {
      if (!(states.get(at) instanceof Up up)) {
        shares[at] = 0;
      } else if (parallelism.isEmpty()) {
        HostCapacity size = up.connection().capacity();
        int usual = hosts.get(at).host.slots().orElse(launcher.defaultSlots(size));
        shares[at] = Math.min(settings.perHost().applyAsInt(usual), size.max());
      }
    }
    return shares;
  }

  /** Adds up the hosts' slots. While they have none, the previous sum stays. */
  private void updateCapacity(List<State> states, Instant now) {
    int slots = Arrays.stream(shares(states)).sum();
    if (slots == 0) {
      return;
    }
    if (firstUpAt == null) {
      firstUpAt = now;
    }
    if (states.stream().noneMatch(Starting.class::isInstance)
        || now.isAfter(firstUpAt.plus(SLOW_HOSTS_TIMEOUT))) {
      capacity = OptionalInt.of(slots);
    }
  }

  /**
   * Moves each host towards its share of the total. A host grows only as others give up slots, so
   * that no more than the total ever run at once.
   */
  private void divideSlots(
      int total, int[] shares, Map<String, WorkerInfo> heartbeats, Instant now) {

    int[] held = new int[shares.length];
    int free = total;
    for (int at = 0; at < shares.length; at++) {
      HostWorkers workers = hosts.get(at);
      held[at] = Math.max(Math.min(workers.slots(), shares[at]), workers.slotsInUse(heartbeats));
      free -= held[at];
    }
    for (int at = 0; at < shares.length; at++) {
      int slots = Math.min(shares[at], held[at] + Math.max(0, free));
      free -= Math.max(0, slots - held[at]);
      hosts.get(at).provide(slots, now);
    }
  }

  /** A host that is still starting keeps a share, and is taken to be as large as the largest. */
  private List<HostShares.Claim> claims(List<State> states) {
    int largest =
        states.stream()
            .mapToInt(it -> it instanceof Up up ? up.connection().capacity().usual() : 1)
            .max()
            .orElse(1);
    List<HostShares.Claim> claims = new ArrayList<>();
    for (int at = 0; at < hosts.size(); at++) {
      OptionalInt given = hosts.get(at).host.slots();
      int limit = given.orElse(HostCapacity.MAX_SLOTS);
      if (states.get(at) instanceof Up up) {
        HostCapacity capacity = up.connection().capacity();
        claims.add(
            new HostShares.Claim(
                given.orElse(capacity.usual()),
                Math.min(limit, capacity.max()),
                hosts.get(at).rank()));
      } else {
        claims.add(
            new HostShares.Claim(
                given.orElse(largest), states.get(at) instanceof Starting ? limit : 0, -1));
      }
    }
    return claims;
  }

  /** Ends the run if no host can work any more, or if none has been up for too long. */
  private void requireHosts(List<State> states, Instant now) {
    if (states.stream().anyMatch(Up.class::isInstance)) {
      deadline = null;
    } else if (status().atWork() > 0 || states.stream().anyMatch(Starting.class::isInstance)) {
      return;
    } else if (states.stream().anyMatch(Down.class::isInstance)) {
      awaitHosts(states, now);
    } else if (hosts.stream().allMatch(HostWorkers::exceededBackoffLimit)) {
      failure = Optional.of("BackoffLimitExceeded");
    } else {
      throw GleanerException.configuration(
          "No host can run this Job, and no item has failed because of that. " + reasons(states));
    }
  }

  private void awaitHosts(List<State> states, Instant now) {
    String time = Texts.about(settings.maxWait().toMillis());
    if (deadline == null) {
      hosts.forEach(HostWorkers::announceIfLeftOut);
      deadline = now.plus(settings.maxWait());
      notices.say(
          "no host is available. The run ends unless one comes back within %s%s."
              .formatted(time, lostHostHoldsLeases() ? ", or before its leases end" : ""));
    } else if (!now.isBefore(deadline) && !lostHostHoldsLeases()) {
      throw new NoWorkersLeftException(
          "No host has been available for %s. %s".formatted(time, reasons(states)));
    }
  }

  /** Lists the distinct reasons why hosts are not up, each with the hosts that have it. */
  private String reasons(List<State> states) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    for (int at = 0; at < hosts.size(); at++) {
      String reason =
          states.get(at) instanceof Down down ? down.reason() : ((LeftOut) states.get(at)).reason();
      names.computeIfAbsent(reason, first -> new ArrayList<>()).add(hosts.get(at).host.name());
    }
    return names.entrySet().stream()
        .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey() + ".")
        .collect(Collectors.joining(" "));
  }

  /** A short Job can end before the login to a host that is down has timed out. */
  private void announceUnusedHosts() {
    List<String> silent =
        hosts.stream()
            .filter(workers -> !workers.connector.hasAnswered())
            .map(workers -> workers.host.name())
            .toList();
    hosts.forEach(HostWorkers::announceIfLeftOut);
    if (!silent.isEmpty()) {
      notices.say(
          "%s had not answered when the Job ended, and ran no items."
              .formatted(String.join(", ", silent)));
    }
    List<String> receiving =
        hosts.stream().filter(HostWorkers::isReceiving).map(it -> it.host.name()).toList();
    if (!receiving.isEmpty() && !launcher.usesInstalledPrograms()) {
      notices.remark(
          "%s had not finished preparing when the Job ended, and ran no items. To prepare a host for later runs, run one item on it alone."
              .formatted(String.join(", ", receiving)));
    }
  }

  private void abandonSilentHosts() {
    for (HostWorkers workers : hosts) {
      if (workers.connector.state() instanceof Up up
          && up.connection().silence().compareTo(SILENCE_AT_END) >= 0) {
        up.connection().close();
      }
    }
  }

  @Override
  public String scale(int wanted) {
    int most = hosts.stream().mapToInt(it -> it.host.slots().orElse(HostCapacity.MAX_SLOTS)).sum();
    GleanerException.refuseIf(
        wanted > most, "The run's list of hosts allows at most %s items at once.".formatted(most));
    parallelism = OptionalInt.of(wanted);
    return wanted + (wanted == 1 ? " item at once" : " items at once");
  }

  @Override
  public Map<String, Integer> slots() {
    Map<String, Integer> resized = new HashMap<>();
    hosts.forEach(workers -> workers.addResized(resized));
    return resized;
  }

  @Override
  public boolean expectsHosts(JobSnapshot job) {
    Set<String> registered =
        job.workers().stream().map(it -> it.info().id()).collect(Collectors.toSet());
    return hosts.size() > 1 && hosts.stream().anyMatch(it -> it.expectsWorker(registered));
  }

  @Override
  public void leaveOut(String host, String reason) {
    hosts.stream().filter(it -> it.host.workerHost().equals(host)).forEach(it -> it.retire(reason));
  }

  @Override
  public void readmit(String host) {
    hosts.stream().filter(it -> it.host.workerHost().equals(host)).forEach(HostWorkers::readmit);
  }

  @Override
  public void observe(Backlog backlog) {
    hosts.forEach(it -> it.observe(backlog));
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    List<Optional<Size>> sizes =
        hosts.stream()
            .filter(it -> !(it.state() instanceof LeftOut))
            // A host that is down may come back, so its items wait with a notice.
            .map(it -> it.size.get().filter(size -> it.state() instanceof Up))
            .toList();
    return sizes.contains(Optional.<Size>empty())
        ? Optional.empty()
        : Optional.of(sizes.stream().flatMap(Optional::stream).toList());
  }

  @Override
  public OptionalInt capacity() {
    return capacity;
  }

  @Override
  public Status status() {
    return new Status(hosts.stream().mapToLong(HostWorkers::count).sum(), over, failure);
  }

  @Override
  public void dismiss(Instant now) {
    var _ = tieWorkers();
    for (HostWorkers workers : hosts) {
      workers.adopt(now);
      workers.stopAll();
      if (workers.count() == 0) {
        workers.connector.close();
      }
    }
    abandonSilentHosts();
  }

  /** Makes all workers end with their connections, however this process ends. */
  private CompletableFuture<@Nullable Void> tieWorkers() {
    List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    for (HostWorkers workers : hosts) {
      if (workers.connector.state() instanceof Up up) {
        sent.add(up.connection().tieWorkers());
      }
    }
    CompletableFuture<@Nullable Void> all =
        CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    return all.completeOnTimeout(null, TIE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void settle(String id, WorkerEnd end, Instant now) {
    workersOf(id).settle(id, end, now);
  }

  @Override
  public void countExcused(String id, Instant now) {
    notices.say(WorkerPool.countedSentence(id));
    workersOf(id).countFailure(now);
  }

  private HostWorkers workersOf(String id) {
    return hosts.get(settings.hosts().indexOf(launcher.hostOf(id)));
  }

  @Override
  public boolean cannotReach(Leftover workers) {
    return workers instanceof SshLeftover left
        && hosts.stream().anyMatch(it -> left.note.isOn(it.host) && it.connector.isUnreachable());
  }

  @Override
  public List<String> loginTo(String workerId) {
    return launcher.loginTo(workerId);
  }

  @Override
  public void killAll() {
    var _ = tieWorkers();
    launcher.killAll();
    // An ssh that is asking for a password would otherwise keep the terminal.
    hosts.stream()
        .map(workers -> workers.connector)
        .filter(connector -> !(connector.state() instanceof Up))
        .forEach(HostConnector::close);
  }

  @Override
  public void close() {
    if (over && anyUsed) {
      announceUnusedHosts();
    }
    abandonSilentHosts();
    launcher.close();
    hosts.forEach(workers -> workers.connector.close());
    hosts.forEach(workers -> workers.connector.awaitClosed(CLOSE_TIMEOUT));
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The program is exiting, and closes the run from a hook of its own.
    }
  }
}
