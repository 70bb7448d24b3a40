package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link Link}s attached to the session of the node that holds their keys. When that session
 * is lost, it finds another with exponential backoff, for as long as it has links. A cluster has
 * one keeper for each hash slot in use, and any other Redis has one for all keys.
 */
final class SessionKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(5));

  private final SessionPool pool;

  /** A key in this keeper's hash slot. */
  final byte[] key;

  private final Set<Link> links = ConcurrentHashMap.newKeySet(1);
  private @Nullable RedisSession session;

  /** Why there is no session, while this keeper is reconnecting; otherwise null. */
  private @Nullable GleanerException outage;

  /** The attempt for which new links wait, or null. */
  private @Nullable CompletableFuture<Boolean> firstAttempt;

  private int failures;

  /** Numbers the attempts to reconnect, of which only the latest counts. */
  private long attempts;

  SessionKeeper(SessionPool pool, byte[] key) {
    this.pool = pool;
    this.key = key;
  }

  /**
   * Adds a link. It returns at once if there is a session, or if a lost one is being replaced.
   * Otherwise it connects or throws, and waits for as long as the sentinels name two primaries.
   */
  void add(Link link) {
    boolean added = false;
    while (!added) {
      added = pool.await(join(link));
    }
  }

  /** Completes with false if the sentinels name two primaries. */
  private CompletableFuture<Boolean> join(Link link) {
    CompletableFuture<Boolean> attempt = new CompletableFuture<>();
    synchronized (this) {
      boolean isNew = links.add(link);
      if (session != null) {
        if (isNew) {
          link.attach(session);
        }
        return CompletableFuture.completedFuture(true);
      } else if (outage != null) {
        link.detach(outage);
        return CompletableFuture.completedFuture(true);
      } else if (firstAttempt != null) {
        return firstAttempt;
      }
      firstAttempt = attempt;
    }
    var _ =
        pool.find(key)
            .whenComplete((found, error) -> {
              endFirstAttempt(found);
              if (error == null || RedisErrors.unwrapped(error) instanceof TwoPrimariesException) {
                attempt.complete(error == null);
              } else {
                attempt.completeExceptionally(error);
              }
            });
    return attempt;
  }

  private synchronized void endFirstAttempt(@Nullable RedisSession found) {
    firstAttempt = null;
    if (found != null) {
      use(found);
    }
  }

  void remove(Link link) {
    links.remove(link);
  }

  void closeLinks() {
    links.forEach(Link::close);
  }

  /** Looks for the right node if the error says that a cluster has moved the keys to another. */
  void leaveIfMoved(RedisSession asked, Throwable error) {
    if (RedisErrors.isMoved(error)) {
      leave(asked, String.valueOf(pool.translate(error).getMessage()));
      // After a failover, the first call of every later Job would otherwise fail once.
      asked.forEachUser(other -> other.leaveIfIdle(asked));
    }
  }

  private synchronized void use(RedisSession fresh) {
    session = fresh;
    outage = null;
    failures = 0;
    links.forEach(link -> link.attach(fresh));
    fresh.addUser(this);
  }

  /** Forgets a session if no link uses it, so that the next link looks for the right node. */
  private synchronized void leaveIfIdle(RedisSession doubted) {
    if (session == doubted && links.isEmpty()) {
      session = null;
      doubted.removeUser(this);
    }
  }

  /** Stops using a session that is lost or no longer holds the keys, and finds another. */
  synchronized void leave(RedisSession gone, String reason) {
    leaveIfIdle(gone);
    if (session == gone) {
      session = null;
      gone.removeUser(this);
      LOG.debug("{}; connecting again", reason);
      connectLater(GleanerException.unreachable(reason, null));
    }
  }

  /** Connects anew, even if an error has cut an earlier step short. */
  synchronized void restart(GleanerException reason) {
    if (firstAttempt != null) {
      firstAttempt.completeExceptionally(reason);
      firstAttempt = null;
    }
    if (session != null || outage != null) {
      session = null;
      connectLater(reason);
    }
  }

  private synchronized void connectLater(GleanerException reason) {
    outage = reason;
    links.forEach(link -> link.detach(reason));
    double random = ThreadLocalRandom.current().nextDouble();
    Duration backoff = BACKOFF.after(++failures, random);
    Duration spread = pool.reconnectPause(random);
    long attempt = ++attempts;
    pool.schedule(() -> reconnect(attempt), backoff.compareTo(spread) > 0 ? backoff : spread);
  }

  private void reconnect(long attempt) {
    synchronized (this) {
      if (attempt != attempts) {
        return;
      } else if (links.isEmpty()) {
        outage = null;
        return;
      }
    }
    var _ = pool.find(key).whenComplete((found, error) -> reconnected(attempt, found, error));
  }

  private synchronized void reconnected(
      long attempt, RedisSession found, @Nullable Throwable error) {
    if (attempt != attempts) {
      return;
    }
    if (error == null) {
      use(found);
    } else {
      GleanerException reason = pool.translate(error);
      LOG.debug("cannot connect: {}", reason.getMessage());
      connectLater(reason);
    }
  }
}
