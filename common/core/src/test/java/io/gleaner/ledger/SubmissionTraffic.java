package io.gleaner.ledger;

import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Draws random requests for submitted Jobs of one item. It reads the ledger's state, so that the
 * Jobs often get as far as their end, a retry and their deletion.
 */
public final class SubmissionTraffic {
  private static final LedgerSpec SPEC = specWithLease(2_500);

  private final Random random;

  /** Creates the traffic of one seed. */
  public SubmissionTraffic(Random random) {
    this.random = random;
  }

  /** Returns the spec of a submitted Job whose items have one attempt. */
  public static LedgerSpec specWithLease(long millis) {
    String parameters = "{\"handler\":\"\",\"submitted\":true}";
    return Specs.of(parameters, millis, new RetryPolicy(1, 0, 0), -1, -1, -1, -1, false)
        .withChunk(0);
  }

  /** Returns the pairs of a request and a reply that a replay must cover. */
  public static String[] outcomes() {
    return Stream.concat(
            Stream.of(
                    "ClaimEnd",
                    "PostponeEnd",
                    "EndHandled",
                    "OpenQueues",
                    "RetireQueues",
                    "BeginDeletion",
                    "Delete")
                .flatMap(request -> Stream.of(request + " Accepted", request + " Declined")),
            Stream.of(
                "Submit Opened",
                "Submit Taken",
                "Submit Declined",
                "QueuesDeleted Accepted",
                "Retry Declined"))
        .toArray(String[]::new);
  }

  /** Draws the next request for a ledger in this state. */
  public LedgerRequest next(LedgerState state) {
    if (!state.present()) {
      return random.nextInt(4) == 0 ? new LedgerRequest.Open("opened", SPEC) : submit();
    }
    long token = random.nextInt(10) == 0 ? random.nextInt(2) : state.leader.token();
    long generation = state.generation - (random.nextInt(5) == 0 ? 1 : 0);
    if (random.nextInt(3) == 0) {
      return progress(state, token);
    }
    return switch (random.nextInt(16)) {
      case 0 -> submit();
      case 1, 2 -> new LedgerRequest.ClaimEnd(generation, holder(), millis());
      case 3 -> new LedgerRequest.PostponeEnd(generation, holder(), millis());
      case 4 -> new LedgerRequest.EndHandled(generation);
      case 5 -> new LedgerRequest.OpenQueues(token);
      case 6, 7 -> new LedgerRequest.RetireQueues();
      case 8 ->
          new LedgerRequest.QueuesDeleted(
              state.retiredQueues.isEmpty() ? state.queues : state.retiredQueues.get(0));
      case 9 -> new BeginDeletion(cause(), generation);
      case 10, 11 -> new LedgerRequest.Lead(holder(), millis());
      case 12 -> new LedgerRequest.Retry(token, List.of());
      case 13 -> new LedgerRequest.Register(Samples.worker("w"));
      case 14 -> new LedgerRequest.Delete(token);
      default ->
          random.nextInt(4) == 0
              ? new LedgerRequest.Fail(0, JobView.CANCELLED)
              : new LedgerRequest.Suspend(0, random.nextInt(4) == 0);
    };
  }

  private LedgerRequest progress(LedgerState state, long token) {
    if (state.total < 0) {
      return state.mark == 0
          ? new LedgerRequest.Filled(token, 1, "all")
          : new LedgerRequest.Seal(token, 1);
    } else if (!state.grants.isEmpty()) {
      Grant grant = state.grants.firstKey();
      Commit commit = random.nextInt(4) == 0 ? Samples.commit(grant) : Samples.failed(grant, 1);
      return new LedgerRequest.Exchange("w", List.of(commit), List.of());
    } else if (!state.republish.isEmpty() && random.nextBoolean()) {
      return new LedgerRequest.Republished(token, List.of(0L));
    }
    return new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(0)));
  }

  private LedgerRequest submit() {
    // There are few uids, so that some requests are repetitions.
    String uid = "uid-" + random.nextInt(2);
    return new LedgerRequest.Submit(uid, SPEC, holder(), millis(), random.nextInt(3) - 1);
  }

  private BeginDeletion.Cause cause() {
    return random.nextInt(6) == 0
        ? BeginDeletion.Cause.REQUESTED
        : random.nextBoolean() ? BeginDeletion.Cause.ABANDONED : BeginDeletion.Cause.EXPIRED;
  }

  private String holder() {
    return LedgerTraffic.name(random.nextInt(2));
  }

  /** The durations end between the seconds by which a replay advances the clock. */
  private long millis() {
    return LedgerTraffic.seconds(random.nextInt(8)) + 500;
  }
}
