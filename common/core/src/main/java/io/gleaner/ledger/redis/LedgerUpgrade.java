package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Brings a Job's ledger to the current layout when a process connects to it, or refuses the Job.
 *
 * <p>An upgrade is a chain of steps. Each step is a Lua script that converts one layout to a later
 * one, a bounded part per call, and records its progress in the ledger. Any process can therefore
 * finish a step that another one began, and several can work on it at once.
 *
 * <p>This is also the one check that keeps the processes of different releases from sharing a Job.
 * Each release refuses the layouts above its own, and no Job is upgraded while an older one uses
 * it.
 *
 * <p>To change the layout, raise {@link StoredJob#CURRENT_LAYOUT} and {@link
 * StoredJob#SUBMITTED_LAYOUT} above both, also in {@code lib/job.lua}, and add a script to {@link
 * #STEPS}.
 */
final class LedgerUpgrade {
  /** Maps each older layout that a release has written to the script that upgrades it. */
  private static final Map<Long, String> STEPS =
      Map.of(0L, "upgrade-from-0.lua", 8L, "upgrade-from-8.lua");

  private static final String KEYS =
      "job dead histories results heads workers grants upgrade hints upgraders";

  /**
   * How many times to check for connections of an older version before refusing the Job. Repeating
   * the check allows for a process that is exiting, or one of this version that has only just
   * connected.
   */
  private static final int CONNECTION_CHECKS = 10;

  private static final Duration CONNECTION_CHECK_INTERVAL = Duration.ofMillis(200);

  /**
   * The maximum time to wait for an old worker's lease to expire. It is longer than the default
   * lease, so that a killed worker normally does not prevent the upgrade.
   */
  private static final Duration MAX_HEARTBEAT_WAIT = Duration.ofSeconds(20);

  private static final String SEE_DOCS = " See docs/reference/compatibility.md.";

  private final Link link;
  private final String job;
  private final boolean alone;
  private final UpgradeListener listener;

  /**
   * Prepares to upgrade the Job on a connection.
   *
   * @param alone true if the caller has just started this Redis under a new password, so that no
   *     earlier worker can reach it
   */
  LedgerUpgrade(Link link, String job, boolean alone, UpgradeListener listener) {
    this.link = link;
    this.job = job;
    this.alone = alone;
    this.listener = listener;
  }

  /**
   * Returns once the Job, if there is one, is durably in the current layout.
   *
   * @throws GleanerException configuration, if a newer version stored the Job or an older one still
   *     uses it
   */
  void run() {
    Optional<StoredJob> found = StoredJob.read(link);
    boolean older = found.filter(StoredJob::isOlder).isPresent();
    if (found.filter(StoredJob::needsUpgrade).isPresent()) {
      link.await(link.listen("upgraders", message -> {}, () -> {}));
      while (found.filter(StoredJob::needsUpgrade).isPresent()) {
        step(found.get().layout());
        found = StoredJob.read(link);
      }
      link.await(link.barrier());
    }
    found.ifPresent(stored -> {
      refuseIfNewer(job, stored);
      listener.found(stored, older);
    });
  }

  /** Throws a configuration error if a newer version of Gleaner has stored the Job. */
  static void refuseIfNewer(String job, StoredJob stored) {
    GleanerException.refuseIf(
        stored.isNewer(),
        ("Job %s was stored by a newer version of Gleaner, and this version cannot read it (layout"
                + " %s; this version knows up to %s). Nothing was changed. Upgrade Gleaner, or choose"
                + " another name with --job.")
            .formatted(job, stored.layout(), StoredJob.CURRENT_LAYOUT));
  }

  /**
   * Returns true for the record of a worker of release 0.1.0-SNAPSHOT (2026-11-28). Such a worker,
   * started after the upgrade, registers before it finds that it cannot read the spec, and then
   * exits. Its description begins with a version byte of 1, where a current one has a pid's highest
   * byte.
   */
  static boolean isOldWorker(byte[] record) {
    return Bytes.wrap(record).latin1().split(" ", 3)[2].startsWith("\1");
  }

  private void step(long layout) {
    String name = STEPS.get(layout);
    if (name == null) {
      throw unreleased();
    }
    String script = LuaLoader.PACKAGED.load(name);
    long deadUpTo = alone ? Long.MAX_VALUE : 0;
    int checks = 0;
    while (true) {
      ReplyFields reply = call(script, layout, deadUpTo);
      switch (reply.text()) {
        case "done" -> {
          return;
        }
        case "more" -> {}
        case "connected" -> {
          if (++checks == CONNECTION_CHECKS) {
            throw inUse("it has %s open to Redis".formatted(connections(reply.number())));
          }
          pause(CONNECTION_CHECK_INTERVAL);
        }
        case "heard" -> {
          if (deadUpTo > 0) {
            throw inUse("one of its workers has just sent a heartbeat");
          }
          deadUpTo = reply.number();
          awaitExpiry(Duration.ofMillis(reply.number()));
        }
        default -> throw unreleased();
      }
    }
  }

  private ReplyFields call(String script, long layout, long deadUpTo) {
    byte[][] keys = Stream.of(KEYS.split(" ")).map(link.keys::named).toArray(byte[][]::new);
    byte[][] arguments =
        Stream.of(layout, deadUpTo)
            .map(number -> Bytes.utf8(number.toString()).array())
            .toArray(byte[][]::new);
    return new ReplyFields(link.await(link.call(it -> it.eval(script, keys, arguments))));
  }

  private void awaitExpiry(Duration left) {
    long seconds = left.plusMillis(999).toSeconds();
    if (left.compareTo(MAX_HEARTBEAT_WAIT) > 0) {
      throw inUse("the lease of one of its workers lasts another %s s".formatted(seconds));
    }
    listener.waiting(
        "waiting %s s until the leases of job %s expire, before upgrading it."
            .formatted(seconds, job));
    pause(left);
  }

  private static String connections(long count) {
    return count == 1 ? "1 connection" : count + " connections";
  }

  private static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("Interrupted while waiting to upgrade a Job.", e);
    }
  }

  private GleanerException inUse(String evidence) {
    return GleanerException.configuration(
        ("Job %s is still in use by an older version of Gleaner: %s. Nothing was changed. Stop that"
                + " version's workers and coordinator, or let them finish. Then upgrade them, and try again."
                + SEE_DOCS)
            .formatted(job, evidence));
  }

  private GleanerException unreleased() {
    return GleanerException.configuration(
        ("Job %s was stored by an unreleased build of Gleaner, whose format cannot be upgraded."
                + " Finish or delete it with that build, or choose another name with --job."
                + SEE_DOCS)
            .formatted(job));
  }
}
