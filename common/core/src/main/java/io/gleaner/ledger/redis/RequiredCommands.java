package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Tries the commands that some managed services lack, so that such a server is refused before a Job
 * starts. Other errors, such as a missing permission, are left to the call that needs the command.
 */
final class RequiredCommands {
  private RequiredCommands() {}

  /**
   * Fails with a configuration error if the server lacks a command that this policy's barrier would
   * send.
   */
  static CompletableFuture<@Nullable Void> checkBarrier(
      Connection connection, ServerFacts facts, DurabilityPolicy policy) {
    CompletableFuture<?> nothing = CompletableFuture.completedFuture(true);
    boolean usable = Durability.problems(facts, policy).isEmpty();
    Durability durability = usable ? Durability.of(facts, policy) : Durability.VOLATILE;
    boolean needsWaitAof =
        durability == Durability.WAITAOF || durability == Durability.WAITAOF_SEPARATE_CONNECTION;
    boolean needsWait = policy.wanted(facts.replicas()) > 0;
    String withoutWaitAof =
        "WAITAOF, so Gleaner cannot tell when a write has reached its disk. "
            + Durability.alternative(facts);
    String withoutWait =
        "WAIT, so Gleaner cannot tell when a write has reached a replica. If it makes every write"
            + " durable before it answers, end its URI with ?durability=appendonly. If you accept"
            + " that a crash or a failover can lose writes, use ?durability=none"
            + " (docs/guides/servers.md)";
    // With zero syncs and zero replicas requested, both commands return at once.
    return CompletableFuture.allOf(
        required(needsWaitAof ? connection.waitForSyncs(0, 1) : nothing, withoutWaitAof),
        required(
            needsWait ? connection.command(redis -> redis.waitForReplication(0, 1)) : nothing,
            withoutWait));
  }

  /**
   * Fails with the server's error if scripts may not call INFO. A Job needs no such check, because
   * each of its scripts calls INFO before it writes.
   */
  static CompletableFuture<?> checkScripts(Connection connection) {
    return supported(connection.eval("return {#redis.call('INFO', 'server')}", new byte[0][]));
  }

  private static CompletableFuture<?> required(CompletableFuture<?> call, String missing) {
    return supported(call)
        .exceptionally(error -> {
          throw GleanerException.configuration(
              "this Redis cannot keep a ledger: it has no command " + missing, error);
        });
  }

  private static CompletableFuture<?> supported(CompletableFuture<?> call) {
    return call.handle((answer, error) -> {
      if (error != null && RedisErrors.isUnsupported(error)) {
        throw new CompletionException(RedisErrors.unwrapped(error));
      }
      return true;
    });
  }
}
