package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.retry.RetryPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Draws random requests of a few workers and coordinators. Most are sensible, and some are late,
 * repeated or out of place. As the protocol requires, a worker names only grants that it was given.
 */
public final class LedgerTraffic {
  static final int ITEMS = 16;
  private static final int CHUNK = 8;

  private final Random random;
  private final int clients;
  private final List<List<LedgerRequest.Held>> grants = new ArrayList<>();
  private long leader;
  private final BackupTraffic pairs;
  private final HostTraffic hosts;
  private final boolean usesBacklog;
  private int uids;

  /**
   * Creates traffic for a number of clients, each of which acts as a worker and sometimes as a
   * coordinator.
   */
  public LedgerTraffic(Random random, int clients) {
    this.random = random;
    this.clients = clients;
    this.pairs = new BackupTraffic(random);
    this.hosts = new HostTraffic(random);
    this.usesBacklog = random.nextBoolean();
    for (int i = 0; i < clients; i++) {
      grants.add(new ArrayList<>());
    }
  }

  /**
   * Draws a spec. Its leases and delays last seconds, so they end when the test advances the clock,
   * whatever the speed of the machine.
   */
  public LedgerSpec spec() {
    return random.nextInt(3) == 0
        ? hosts.spec().withChunk(CHUNK)
        : random.nextBoolean() ? pairs.spec() : plain();
  }

  /** Converts seconds to milliseconds. */
  static long seconds(int seconds) {
    return 1_000L * seconds;
  }

  /**
   * Draws another spec with the same lease duration, backup setting and chunk size, which cannot be
   * amended.
   */
  private LedgerSpec amended(LedgerSpec spec) {
    LedgerSpec other = plain();
    return new LedgerSpec(
        other.parameters(),
        spec.leaseMillis(),
        other.retry(),
        other.maxFailedItems(),
        other.tolerateFailedItems(),
        other.activeDeadlineMillis(),
        other.maxWaitingResultBytes(),
        spec.speculate(),
        spec.chunk(),
        other.stepMicros());
  }

  private LedgerSpec plain() {
    return new LedgerSpec(
        "parameters \u0000 of " + random.nextInt(2),
        seconds(3 + random.nextInt(15)),
        new RetryPolicy(
            1 + random.nextInt(3), seconds(random.nextInt(4)), seconds(4 + random.nextInt(4))),
        random.nextInt(4) == 0 ? random.nextInt(3) : LedgerSpec.UNSET,
        random.nextInt(4) == 0 ? random.nextInt(3) : LedgerSpec.UNSET,
        random.nextInt(4) == 0 ? seconds(20 + random.nextInt(200)) : LedgerSpec.UNSET,
        random.nextInt(4) == 0 ? random.nextInt(2_000) : LedgerSpec.UNSET,
        false,
        random.nextInt(4) == 0 ? 0 : CHUNK,
        random.nextInt(4) == 0 ? 1 + random.nextInt(5_000_000) : 0);
  }

  /**
   * Returns the requests that follow the opening of a Job. A Job with backup attempts is sealed at
   * once, because only a sealed Job grants them.
   */
  public List<LedgerRequest> opening(LedgerSpec spec) {
    List<LedgerRequest> requests = new ArrayList<>();
    if (spec.speculate()) {
      requests.add(new LedgerRequest.Filled(0, ITEMS, "all"));
      requests.add(new LedgerRequest.Seal(0, ITEMS));
      for (int i = 0; i < clients; i++) {
        requests.add(new LedgerRequest.Register(info(i)));
      }
    }
    return requests;
  }

  /** Draws a client's next request. */
  public LedgerRequest next(int client, LedgerSpec spec) {
    if (usesBacklog && random.nextInt(3) == 0) {
      return new BacklogTraffic(random).next(client, leader());
    }
    if (spec.speculate() && random.nextInt(5) > 0) {
      return pairs.next(info(client), grants.get(client), this::commit);
    }
    if (HostTraffic.isFor(spec) && random.nextInt(8) > 0) {
      return hosts.next(client, info(client), grants.get(client));
    }
    int kind = random.nextInt(100);
    if (random.nextInt(32) == 0) {
      return kind < 20
          ? new LedgerRequest.Reject(leader(), new WorkItem(kind % ITEMS, bytes()), "no input")
          : kind < 40
              ? new LedgerRequest.Retract(leader(), new WorkItem(kind % ITEMS, bytes()), 1, "wrong")
              : new LedgerRequest.BuryCancelled(
                  leader(),
                  LongStream.range(0, ITEMS)
                      .mapToObj(index -> new WorkItem(index, bytes()))
                      .toList());
    }
    if (random.nextInt(16) == 0) {
      // Half of these name items that the client holds, which are rare among random ones.
      List<Long> own = held(client).stream().map(held -> held.grant().index()).toList();
      return new LedgerRequest.Cancel(random.nextBoolean() ? own : some(), kind % 2 == 0);
    }
    if (kind < 12) {
      for (LedgerRequest.Held held : held(client)) {
        if (Chunk.is(held.grant().index())) {
          return commitChunk(client, held);
        }
      }
    }
    if (kind < 45) {
      return exchange(client);
    } else if (kind < 60) {
      return new LedgerRequest.Renew(
          info(client), held(client), random.nextBoolean(), 1 + random.nextInt(3));
    } else if (kind < 68) {
      return new LedgerRequest.Release(
          name(client),
          held(client).stream().map(LedgerRequest.Held::grant).toList(),
          random.nextBoolean(),
          reason());
    } else if (kind < 72) {
      return new LedgerRequest.Register(info(client));
    } else if (kind < 75) {
      return new LedgerRequest.Leave(name(client));
    } else if (kind < 78) {
      return new LedgerRequest.Lead(name(client), seconds(5 + random.nextInt(50)));
    } else if (kind < 80) {
      return new LedgerRequest.Recover(random.nextInt(4) == 0);
    } else if (kind < 81) {
      return new LedgerRequest.TakeTurn();
    } else if (kind < 84) {
      return new LedgerRequest.SeekStraggler(name(client), seconds(random.nextInt(4)));
    } else if (kind < 86) {
      LedgerSpec asked = random.nextInt(3) == 0 ? spec() : spec;
      return new LedgerRequest.Open("uid-" + ++uids, asked);
    }
    return led(leader(), spec);
  }

  /**
   * Draws a client's request for a Job that has ended, and that other clients may still be using.
   */
  public LedgerRequest afterTheEnd(int client) {
    return switch (random.nextInt(3)) {
      case 0 -> new LedgerRequest.Register(info(client));
      case 1 -> new LedgerRequest.Leave(name(client));
      default -> new LedgerRequest.Retry(leader(), some());
    };
  }

  private LedgerRequest led(long token, LedgerSpec spec) {
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3 -> new LedgerRequest.Filled(token, random.nextInt(ITEMS + 1), "digest é");
      case 4, 5, 6 -> new LedgerRequest.Filled(token, ITEMS, "digest of all");
      case 7, 8, 9 -> new LedgerRequest.Seal(token, ITEMS);
      case 10 ->
          random.nextBoolean()
              ? new LedgerRequest.Unseal(token)
              : new LedgerRequest.Seal(token, random.nextInt(ITEMS));
      case 11 -> new LedgerRequest.StepDown(token);
      case 12 ->
          new LedgerRequest.Revoke(
              token, name(random.nextInt(clients)), reason(), random.nextBoolean());
      case 20 -> new LedgerRequest.Estimate(token, random.nextInt(5_000));
      case 21 -> new LedgerRequest.Excuse(token, name(random.nextInt(clients)), reason());
      case 22 -> new LedgerRequest.Announce(token, new ScaleMessage.Request("scale", clients));
      case 13 ->
          random.nextInt(3) == 0
              ? new LedgerRequest.Drain(token)
              : new LedgerRequest.Suspend(token, random.nextInt(3) == 0);
      case 14 ->
          switch (random.nextInt(4)) {
            case 0 -> new LedgerRequest.Amend(token, spec());
            case 1 -> new LedgerRequest.SetRate(token, amended(spec).stepMicros());
            default -> new LedgerRequest.Amend(token, amended(spec));
          };
      case 15 -> new LedgerRequest.Discard(token, random.nextInt(2 * ITEMS));
      case 16, 17 -> new LedgerRequest.Retry(token, some());
      case 18 -> new LedgerRequest.Republished(token, some());
      case 19 ->
          random.nextBoolean()
              ? new LedgerRequest.Told(token)
              : random.nextBoolean()
                  ? new LedgerRequest.RenewEnd(token)
                  : new LedgerRequest.CheckDeadline(token);
      default ->
          random.nextInt(4) == 0
              ? new LedgerRequest.Delete(token)
              : random.nextInt(4) == 0
                  ? new LedgerRequest.Fail(token, "BackoffLimitExceeded")
                  : new LedgerRequest.Suspend(token, false);
    };
  }

  /** Updates a client's knowledge, such as its grants, from a reply. */
  public void learn(int client, LedgerRequest request, LedgerReply reply) {
    if (reply instanceof LedgerReply.Sought sought && sought.found()) {
      pairs.sought(sought.index());
    } else if (reply instanceof LedgerReply.Leading leading) {
      leader = leading.token();
    } else if (request instanceof LedgerRequest.CommitChunk commit) {
      for (long index : commit.kept()) {
        Grant grant = new Grant(index, commit.chunk().token());
        grants.get(client).add(new LedgerRequest.Held(grant, 1, false, random.nextInt(4) > 0));
      }
    } else if (reply instanceof LedgerReply.Exchanged exchanged
        && request instanceof LedgerRequest.Exchange asked) {
      for (int i = 0; i < exchanged.claims().size(); i++) {
        if (exchanged.claims().get(i) instanceof ClaimOutcome.Granted granted) {
          Grant grant = new Grant(asked.claims().get(i).index(), granted.token());
          grants.get(client).removeIf(held -> held.grant().equals(grant));
          grants
              .get(client)
              .add(
                  new LedgerRequest.Held(
                      grant,
                      granted.attempt(),
                      asked.claims().get(i).batch(),
                      random.nextInt(4) > 0));
        }
      }
    }
    if (grants.get(client).size() > 8) {
      grants.get(client).subList(0, 4).clear();
    }
  }

  private LedgerRequest exchange(int client) {
    List<Commit> commits = new ArrayList<>();
    for (LedgerRequest.Held held : held(client)) {
      if (random.nextBoolean() && !Chunk.is(held.grant().index())) {
        commits.add(commit(held));
      }
    }
    List<Claim> claims = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      claims.add(
          new Claim(
              random.nextInt(100) == 0 ? LedgerSpec.MAX_ITEMS : random.nextInt(ITEMS + 8) - 2,
              random.nextInt(RetryPolicy.JITTER_SCALE + 1),
              random.nextBoolean() ? bytes() : null,
              random.nextBoolean(),
              random.nextBoolean(),
              random.nextInt(4) == 0));
    }
    return new LedgerRequest.Exchange(name(client), commits, claims, random.nextInt(4));
  }

  private LedgerRequest commitChunk(int client, LedgerRequest.Held held) {
    List<Commit> done = new ArrayList<>();
    List<Long> kept = new ArrayList<>();
    long first = Chunk.first(held.grant().index(), CHUNK);
    boolean part = random.nextInt(3) == 0;
    boolean all = !part && random.nextBoolean();
    for (long index = first; index < first + CHUNK; index++) {
      if (all || random.nextInt(3) > (part ? 1 : 0)) {
        AttemptOutcome outcome =
            new AttemptOutcome(
                    AttemptOutcome.Kind.DONE,
                    random.nextInt(2),
                    bytes(),
                    "",
                    "",
                    random.nextLong(1L << 52),
                    random.nextInt(),
                    List.of(),
                    OutputFile.NONE)
                .with(new OutputFile(bytes(), bytes()))
                .using(usage());
        done.add(new Commit(new Grant(index, held.grant().token()), 1, bytes(), outcome, 0));
      } else if (random.nextBoolean()) {
        kept.add(index);
      }
    }
    return (part
            ? LedgerRequest.CommitChunk.part(name(client), held.grant(), CHUNK, done)
            : LedgerRequest.CommitChunk.last(
                name(client), held.grant(), CHUNK, done, kept, random.nextInt(4) / 3))
        .inEpoch(random.nextInt(4))
        .on("a höst");
  }

  private Commit commit(LedgerRequest.Held held) {
    AttemptOutcome.Kind kind =
        random.nextInt(3) > 0
            ? AttemptOutcome.Kind.DONE
            : random.nextInt(3) > 0 ? AttemptOutcome.Kind.FAILED : rareFailure();
    boolean done = kind == AttemptOutcome.Kind.DONE;
    AttemptOutcome outcome =
        new AttemptOutcome(
                kind,
                done ? 0 : random.nextInt(256),
                bytes(),
                done ? "" : "it failed: naïve \u0000 error\n",
                done ? "" : "tail\u0000 €",
                random.nextLong(1L << 52),
                random.nextInt(),
                List.of(),
                OutputFile.NONE)
            .with(new OutputFile(bytes(), bytes()))
            .using(usage());
    return new Commit(
        held.grant(),
        held.attempt(),
        bytes(),
        done && random.nextInt(4) == 0 ? outcome.finding(List.of(bytes(), bytes())) : outcome,
        random.nextInt(RetryPolicy.JITTER_SCALE + 1),
        kind == AttemptOutcome.Kind.IGNORED ? seconds(random.nextInt(3)) : 0);
  }

  private ResourceUsage usage() {
    return new ResourceUsage(
        random.nextBoolean() ? -1 : random.nextLong(1L << 40), random.nextInt(3) - 1);
  }

  private String reason() {
    return List.of("", "", "its node failed", FailedAttempt.OUT_OF_MEMORY).get(random.nextInt(4));
  }

  private AttemptOutcome.Kind rareFailure() {
    return switch (random.nextInt(15)) {
      case 8, 9, 10, 11 -> AttemptOutcome.Kind.CANCELLED;
      case 0 -> AttemptOutcome.Kind.FAILED_THE_JOB;
      case 1, 2 -> AttemptOutcome.Kind.IGNORED;
      case 3, 4 -> AttemptOutcome.Kind.REFUNDED;
      case 12, 13, 14 -> AttemptOutcome.Kind.CHECKPOINTED;
      case 7 -> AttemptOutcome.Kind.HOST_FAILED;
      default -> AttemptOutcome.Kind.FAILED_FOR_GOOD;
    };
  }

  private List<LedgerRequest.Held> held(int client) {
    List<LedgerRequest.Held> chosen = new ArrayList<>();
    for (LedgerRequest.Held held : grants.get(client)) {
      if (random.nextInt(3) > 0) {
        long extend = random.nextBoolean() ? 0 : seconds(random.nextInt(90));
        chosen.add(
            new LedgerRequest.Held(
                held.grant(),
                held.attempt(),
                held.batch(),
                held.live(),
                random.nextBoolean(),
                extend));
      }
    }
    return chosen;
  }

  private List<Long> some() {
    List<Long> indexes = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      indexes.add((long) random.nextInt(ITEMS));
    }
    return indexes;
  }

  private Bytes bytes() {
    byte[] content = new byte[random.nextInt(40)];
    random.nextBytes(content);
    return Bytes.wrap(content);
  }

  private long leader() {
    return random.nextInt(10) == 0 ? random.nextInt(3) : leader;
  }

  private WorkerInfo info(int client) {
    return new WorkerInfo(
        name(client),
        "höst " + client,
        1_000 + client,
        "running",
        random.nextInt(100),
        random.nextInt(8),
        1 + random.nextInt(8),
        Collections.emptySortedMap());
  }

  /** Returns the name that a client uses both as a worker and as a coordinator. */
  public static String name(int client) {
    // Each name is a prefix of the next, to test that the scripts keep their grants apart.
    return "w" + "1".repeat(client);
  }
}
