package io.gleaner.coordinator.cli.submitted;

import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.redis.InstalledRedis;

/** Runs the contract on a list that needs a queue, which is in the same Redis. */
class LargeJobIT extends SubmittedJobContract {
  LargeJobIT() {
    super(SmallList.MAX_ITEMS + 1, InstalledRedis::uri);
  }
}
