package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Draws random requests for submitted Jobs with few items. It reads the ledger's state, so that the
 * Jobs often get as far as their end, a retry and their deletion.
 */
public final class SubmissionTraffic {
  private static final LedgerSpec SPEC = specWithLease(2_500);

  /** The spec of a submitted Job whose items get a second attempt after a delay. */
  public static final LedgerSpec WITH_RETRIES = spec(2_500, new RetryPolicy(2, 9_000, 9_000));

  private final Random random;

  /** Creates the traffic of one seed. */
  public SubmissionTraffic(Random random) {
    this.random = random;
  }

  /** Returns the spec of a submitted Job whose items have one attempt. */
  public static LedgerSpec specWithLease(long millis) {
    return spec(millis, new RetryPolicy(1, 0, 0));
  }

  private static LedgerSpec spec(long millis, RetryPolicy retry) {
    String parameters = "{\"handler\":\"\",\"submitted\":true}";
    return Specs.of(parameters, millis, retry, -1, -1, -1, -1, false).withChunk(0);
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
                "Fingerprint Accepted",
                "OfferCallback Accepted",
                "TakeListed Listed",
                "TakeListed Declined",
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
    return switch (random.nextInt(20)) {
      case 0 -> submit();
      case 1, 2 -> new LedgerRequest.ClaimEnd(generation, holder(), millis(), random.nextBoolean());
      case 3 -> new LedgerRequest.PostponeEnd(generation, holder(), millis(), "error " + millis());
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
      case 15, 16 ->
          new LedgerRequest.TakeListed(
              random.nextBoolean() ? List.of() : List.of(index(state)), random.nextInt(3));
      case 17 -> new LedgerRequest.Cancel(List.of(index(state)));
      case 18 ->
          random.nextBoolean()
              ? new LedgerRequest.OfferCallback(millis())
              : new LedgerRequest.Fingerprint("of the queue");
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
      return new LedgerRequest.Exchange("w", List.of(commit(grant)), List.of());
    } else if (!state.republish.isEmpty() && random.nextBoolean()) {
      return new LedgerRequest.Republished(token, List.of(0L));
    }
    return new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(index(state))));
  }

  private Commit commit(Grant grant) {
    Commit done = Samples.commit(grant);
    return switch (random.nextInt(8)) {
      case 0 -> done;
      case 1 ->
          new Commit(
              grant,
              done.attempt(),
              done.item(),
              done.outcome().finding(List.of(Bytes.utf8("found"))),
              0,
              0);
      default -> Samples.failed(grant, 1);
    };
  }

  private long index(LedgerState state) {
    return random.nextLong(Math.max(1, state.total));
  }

  private LedgerRequest submit() {
    // There are few uids, so that some requests are repetitions.
    String uid = "uid-" + random.nextInt(2);
    List<Bytes> items = Stream.of("a", "b").limit(random.nextInt(3)).map(Bytes::utf8).toList();
    return new LedgerRequest.Submit(
        uid,
        random.nextInt(3) == 0 ? WITH_RETRIES : SPEC,
        holder(),
        millis(),
        random.nextInt(3) - 1,
        Bytes.utf8(random.nextBoolean() ? "" : "{}"),
        random.nextInt(4) == 0,
        Optional.of(new SmallList(items, "of the list", ColumnRecord.NONE))
            .filter(_ -> random.nextInt(3) == 0));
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
