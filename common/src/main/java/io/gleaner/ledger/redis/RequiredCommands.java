package io.gleaner.ledger.redis;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Tries the commands that some managed services lack, so that such a server is refused before a Job
 * starts. Other errors, such as a missing permission, are left to the call that needs the command.
 */
final class RequiredCommands {
  private RequiredCommands() {}

  /** Fails with the server's error if it lacks a command that this policy's barrier would send. */
  static CompletableFuture<@Nullable Void> checkBarrier(
      Connection connection, ServerFacts facts, DurabilityPolicy policy) {
    CompletableFuture<?> nothing = CompletableFuture.completedFuture(true);
    boolean usable = Durability.problems(facts, policy).isEmpty();
    Durability durability = usable ? Durability.of(facts, policy) : Durability.VOLATILE;
    boolean needsWaitAof =
        durability == Durability.WAITAOF || durability == Durability.WAITAOF_SEPARATE_CONNECTION;
    boolean needsWait = policy.wanted(facts.replicas()) > 0;
    // With zero syncs and zero replicas requested, both commands return at once.
    return CompletableFuture.allOf(
        supported(needsWaitAof ? connection.waitForSyncs(0, 1) : nothing),
        supported(
            needsWait ? connection.command(redis -> redis.waitForReplication(0, 1)) : nothing));
  }

  /**
   * Fails with the server's error if scripts may not call INFO. A Job needs no such check, because
   * each of its scripts calls INFO before it writes.
   */
  static CompletableFuture<?> checkScripts(Connection connection) {
    return supported(connection.eval("return {#redis.call('INFO', 'server')}", new byte[0][]));
  }

  private static CompletableFuture<?> supported(CompletableFuture<?> call) {
    return call.handle(
        (answer, error) -> {
          if (error != null && RedisErrors.isUnsupported(error)) {
            throw new CompletionException(RedisErrors.unwrapped(error));
          }
          return true;
        });
  }
}
