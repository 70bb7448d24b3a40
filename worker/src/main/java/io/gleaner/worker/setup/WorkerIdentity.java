package io.gleaner.worker.setup;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.process.ThisHost;
import java.util.UUID;

/**
 * Names a worker, its Job and the Job's servers.
 *
 * @param uid the uid of the only Job that the worker may join, or empty for any Job of that name
 */
public record WorkerIdentity(JobName job, String uid, String id, Endpoints endpoints) {

  /** Returns an id for a worker that no run has named. */
  public static String randomId() {
    return ThisHost.name() + "-" + UUID.randomUUID().toString().substring(0, 8);
  }

  /** Opens a connection to the ledger, which Redis lists under its purpose and the worker's id. */
  public RedisLedger connect(String purpose) {
    return RedisLedgers.connect(
        endpoints.ledgerUri(), job.value(), "gleaner-" + purpose + "-" + id);
  }
}
