package io.gleaner.ledger.redis;

import io.gleaner.failure.Finding;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.List;

/**
 * The method by which a barrier makes sure that earlier writes would survive a crash. It depends on
 * the server's version and settings.
 */
enum Durability {
  /**
   * The barrier does not wait for the disk, because the server syncs every write before it replies,
   * or because the barrier waits for replicas instead.
   */
  ANSWER,
  /**
   * The barrier writes and then sends WAITAOF, which returns at once because the server syncs every
   * write before it replies.
   */
  WAITAOF,
  /**
   * The barrier writes and then sends WAITAOF on a separate connection, because the wait takes up
   * to a second and would block other commands.
   */
  WAITAOF_SEPARATE_CONNECTION,
  /**
   * The barrier writes and then waits for two of the server's one-second sync intervals, checking
   * through INFO that no sync was delayed.
   */
  TWO_INTERVALS,
  /** The barrier guarantees nothing, because the user has chosen {@code durability=none}. */
  VOLATILE;

  /**
   * Chooses the barrier method for a server. Throws a configuration error if the server is not safe
   * for a ledger.
   */
  static Durability of(ServerFacts facts, DurabilityPolicy policy) {
    List<Finding> problems = problems(facts, policy);
    if (!problems.isEmpty()) {
      throw GleanerException.configuration("this Redis cannot keep a ledger: " + problems.get(0));
    }
    return switch (policy.by()) {
      case NOTHING -> VOLATILE;
      case REPLICAS -> ANSWER;
      case FILE, REPORTED_FILE -> usesReportedFile(facts, policy) ? ofFile(facts) : ANSWER;
    };
  }

  private static Durability ofFile(ServerFacts facts) {
    boolean always = facts.fsync().equals("always");
    if (facts.atLeast("7.2")) {
      return always ? WAITAOF : WAITAOF_SEPARATE_CONNECTION;
    }
    return always ? ANSWER : TWO_INTERVALS;
  }

  private static boolean usesReportedFile(ServerFacts facts, DurabilityPolicy policy) {
    return policy.by() == DurabilityPolicy.By.REPORTED_FILE
        || (policy.by() == DurabilityPolicy.By.FILE
            && facts.appendOnly()
            && !facts.fsync().isEmpty());
  }

  /**
   * Returns a sentence, without its final period, that offers the {@code durability} which fits a
   * server whose append-only file cannot be relied on.
   */
  static String alternative(ServerFacts facts) {
    return (facts.replicas() > 0
            ? "It has a replica, so you can add ?durability=replicas:1 to its URI"
            : "It has no replica. If you accept that a crash of Redis can lose the Job, add"
                + " ?durability=none to its URI")
        + " (docs/guides/servers.md)";
  }

  /** Returns how to change a setting so that it survives a restart, which CONFIG SET does not. */
  static String setting(String nameAndValue) {
    return "CONFIG SET %s, then CONFIG REWRITE (without a configuration file, change the server's"
            .formatted(nameAndValue)
        + " start-up options too)";
  }

  static List<Finding> problems(ServerFacts facts, DurabilityPolicy policy) {
    List<Finding> found = new ArrayList<>();
    if (!facts.atLeast("6.2")) {
      found.add(
          new Finding(
              "it is version " + facts.version() + "; the ledger needs 6.2 or newer",
              "upgrade Redis"));
    }
    // The volatile-* policies are safe: they evict only keys that expire, and a running Job depends
    // on no such key.
    if (facts.maxMemory() > 0 && facts.evictionPolicy().startsWith("allkeys")) {
      found.add(
          new Finding(
              "its maxmemory-policy "
                  + facts.evictionPolicy()
                  + " would evict parts of the ledger when memory runs low",
              setting("maxmemory-policy noeviction")));
    }
    if (!usesReportedFile(facts, policy)) {
      return found;
    }
    if (!facts.appendOnly()) {
      found.add(
          new Finding(
              "its append-only file is turned off, so a crash would lose the Job. "
                  + alternative(facts),
              setting("appendonly yes")));
    }
    if (facts.fsync().equals("no")) {
      found.add(
          new Finding(
              "its appendfsync is no, so Gleaner cannot tell when a write has reached the disk. "
                  + alternative(facts),
              setting("appendfsync always")));
    }
    if (!facts.atLeast("7.2") && facts.pausesFsync()) {
      found.add(
          new Finding(
              "its no-appendfsync-on-rewrite is yes, so writes are not synced to disk"
                  + " while it rewrites its append-only file. "
                  + alternative(facts),
              setting("no-appendfsync-on-rewrite no")));
    }
    if (!facts.atLeast("7.2") && facts.appendOnly() && facts.fsync().isEmpty()) {
      found.add(
          new Finding(
              "it does not let this user read its configuration (CONFIG GET), so Gleaner"
                  + " cannot tell when a write has reached the disk. If you know that its appendfsync is"
                  + " always, add ?durability=appendonly to its URI. "
                  + alternative(facts),
              "ACL SETUSER … +config|get, then ACL SAVE (or CONFIG REWRITE, without an ACL file)"));
    }
    return found;
  }
}
