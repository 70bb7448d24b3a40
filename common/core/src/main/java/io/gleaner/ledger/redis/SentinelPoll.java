package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.lettuce.core.RedisCommandExecutionException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks all sentinels at once which node is the primary, for new connections and for barriers alike.
 * An answer is disregarded only if its node is gone or is no primary. The remaining answers must
 * name the same node.
 */
final class SentinelPoll {
  /** The time after a promotion within which every sentinel names the new primary. */
  static final Duration ANNOUNCEMENT = Duration.ofSeconds(5);

  /** How long the other sentinels are awaited once half have answered and a primary is known. */
  private static final long GRACE_MILLIS = 500;

  private static final Executor AFTER_POLL_INTERVAL =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  /**
   * Stands for the run id of a node that refuses to tell it, and that may therefore be a primary.
   */
  private static final String UNKNOWN_RUN_ID = "";

  private final NodeFinder nodes;
  private final @Nullable Node connected;
  private final Map<Host, CompletableFuture<SentinelView>> views;
  private final Map<Host, CompletableFuture<Node>> named = new ConcurrentHashMap<>();

  /**
   * The sentinels that get their whole timeout, so that a late answer does not settle a dispute.
   */
  private final List<Host> disputing;

  private SentinelPoll(NodeFinder nodes, @Nullable Node connected, List<Host> disputing) {
    this.disputing = disputing;
    this.nodes = nodes;
    this.connected = connected;
    this.views =
        nodes.options().nodes().stream()
            .distinct()
            .collect(Collectors.toMap(sentinel -> sentinel, nodes::askSentinel));
  }

  /**
   * Asks the sentinels until they name at most one live primary. Fails with a {@link
   * TwoPrimariesException} if that takes longer than the announcement of a failover.
   *
   * @param connected the primary to which the caller is connected, which counts as live; or null
   */
  static CompletableFuture<Result> ask(NodeFinder nodes, @Nullable Node connected) {
    List<Host> disputing =
        TwoPrimariesException.hasWarned(nodes.options()) ? nodes.options().nodes() : List.of();
    return ask(nodes, connected, disputing, System.nanoTime() + ANNOUNCEMENT.toNanos());
  }

  private static CompletableFuture<Result> ask(
      NodeFinder nodes, @Nullable Node connected, List<Host> disputing, long deadline) {
    return new SentinelPoll(nodes, connected, disputing)
        .collect()
        .thenCompose(result -> {
          if (!result.isDisputed()) {
            TwoPrimariesException.clearWarning(nodes.options());
            return CompletableFuture.completedFuture(result);
          }
          if (System.nanoTime() - deadline >= 0) {
            throw new TwoPrimariesException(nodes.options(), result.describeVotes());
          }
          List<Host> voters = result.votes().stream().map(Vote::sentinel).toList();
          return CompletableFuture.runAsync(() -> {}, AFTER_POLL_INTERVAL)
              .thenCompose(due -> ask(nodes, connected, voters, deadline));
        });
  }

  private CompletableFuture<Result> collect() {
    List<CompletableFuture<Vote>> votes = nodes.options().nodes().stream().map(this::vote).toList();
    List<CompletableFuture<Optional<Throwable>>> errors =
        votes.stream()
            .map(vote ->
                vote.handle((value, error) -> {
                  stopWaitingSoonIfEnough(votes);
                  return Optional.ofNullable(error);
                }))
            .toList();
    return CompletableFuture.allOf(errors.toArray(CompletableFuture[]::new))
        .thenApply(done ->
            new Result(
                votes.stream()
                    .filter(SentinelPoll::succeeded)
                    .map(CompletableFuture::join)
                    .toList(),
                countAnswers() > 0,
                errors.stream().flatMap(error -> error.join().stream()).toList()));
  }

  /** Keeps a silent sentinel from delaying every connection by the whole timeout. */
  private void stopWaitingSoonIfEnough(List<CompletableFuture<Vote>> votes) {
    if (2 * countAnswers() >= views.size() && votes.stream().anyMatch(SentinelPoll::succeeded)) {
      views.forEach((sentinel, view) -> {
        if (!disputing.contains(sentinel)) {
          view.orTimeout(GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
      });
    }
  }

  private long countAnswers() {
    return views.values().stream().filter(SentinelPoll::succeeded).count();
  }

  private static boolean succeeded(CompletableFuture<?> future) {
    return future.isDone() && !future.isCompletedExceptionally();
  }

  private CompletableFuture<Vote> vote(Host sentinel) {
    return Objects.requireNonNull(views.get(sentinel))
        .thenCompose(view ->
            named
                .computeIfAbsent(view.primary(), this::identify)
                .thenApply(node -> new Vote(sentinel, node, view.candidates())));
  }

  /** Completes with the node at this address, or fails if it is gone or is no primary. */
  private CompletableFuture<Node> identify(Host address) {
    if (connected != null && connected.address().equals(address)) {
      return CompletableFuture.completedFuture(connected);
    }
    RedisErrors errors = nodes.errors(address, /* named= */ true);
    return nodes
        .info(address)
        .handle((info, error) -> {
          if (error != null) {
            GleanerException failure = errors.translate(error);
            if (isGone(failure)) {
              throw failure;
            }
            return new Node(address, UNKNOWN_RUN_ID);
          }
          if (!Objects.equals(info.get("role"), "master")) {
            throw GleanerException.unreachable(errors.where() + " is not a primary", null);
          }
          String runId = info.getOrDefault("run_id", UNKNOWN_RUN_ID);
          return connected != null && connected.runId().equals(runId)
              ? connected
              : new Node(address, runId);
        });
  }

  private static boolean isGone(GleanerException failure) {
    return failure.kind() == ErrorKind.TRANSIENT
        && GleanerException.behind(failure, RedisCommandExecutionException.class) == null;
  }

  /**
   * A Redis process. Its run id identifies it, because sentinels may know it by different
   * addresses.
   */
  record Node(Host address, String runId) {}

  /** The answer of a sentinel that names a live primary. */
  record Vote(Host sentinel, Node primary, long candidates) {}

  /**
   * What the sentinels have said.
   *
   * @param answered whether any sentinel has named a node, even one that is disregarded
   * @param errors the reason of each sentinel that has no vote
   */
  record Result(List<Vote> votes, boolean answered, List<Throwable> errors) {
    /**
     * Returns the view of the sentinel that knows the most candidates, or empty if no live primary
     * is named.
     */
    Optional<SentinelView> view() {
      return votes.stream()
          .max(Comparator.comparingLong(Vote::candidates))
          .map(vote -> new SentinelView(vote.primary().address(), vote.candidates()));
    }

    private boolean isDisputed() {
      return votes.stream().map(vote -> vote.primary().runId()).distinct().count() > 1;
    }

    private String describeVotes() {
      return votes.stream()
          .map(vote -> vote.sentinel() + " names " + vote.primary().address())
          .collect(Collectors.joining(", "));
    }
  }
}
