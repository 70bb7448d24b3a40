package io.gleaner.coordinator.standstill;

import java.util.EnumSet;

/** The reasons for which a Job can stand still. */
public enum Cause {
  LEDGER_UNREACHABLE("LedgerUnreachable"),
  SUSPENDED("Suspended"),
  LEDGER_FULL("LedgerFull"),
  LEDGER_DISK("LedgerDisk"),
  REPLICAS_MISSING("ReplicasMissing"),
  RESULTS_WAITING("ResultsWaiting"),
  ITEMS_WAITING("ItemsWaiting"),
  PAUSED("Paused"),
  RETRIES_WAITING("RetriesWaiting"),
  BROKER_BLOCKED("BrokerBlocked"),
  WORKER_ERROR("WorkerError"),
  LOST_HOST("LostHost"),
  NOT_SEALED("NotSealed"),
  ITEMS_MISSING("ItemsMissing"),
  BROKER_UNREACHABLE("BrokerUnreachable"),
  NO_WORKER("NoWorker"),
  NO_WORKER_FITS("NoWorkerFits"),
  END_UNHANDLED("EndUnhandled"),
  UNKNOWN("Unknown");

  private final String word;

  Cause(String word) {
    this.word = word;
  }

  /** Returns the causes for which Redis refuses writes, or does not make them durable. */
  public static EnumSet<Cause> ofRedis() {
    return EnumSet.of(LEDGER_UNREACHABLE, LEDGER_FULL, LEDGER_DISK, REPLICAS_MISSING);
  }

  /** Returns the cause's name in JSON, metrics and the Java API, which must not change. */
  public String word() {
    return word;
  }
}
