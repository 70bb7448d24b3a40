package io.gleaner.options;

import io.gleaner.failure.GleanerException;

/** A setting of a Job that can be invalid, with its name in each of the three ways to give it. */
public enum Setting {
  CONCURRENCY("--concurrency", "handler.concurrency", "concurrency"),
  STDIN("--stdin", "handler.stdin", "itemsOnStandardInput"),
  ITEM_TIMEOUT("--item-timeout", "handler.itemTimeout", "itemTimeout"),
  MAX_RESULT("--max-result", "handler.maxResultBytes", "maxResultBytes"),
  CLASSPATH("--handler-classpath", "handler.classpath", "handler"),
  OUTPUT("--output", "handler.output", "output"),
  ITEM_CPUS("--item-cpus", "handler.itemCpus", "itemCpus"),
  ITEM_MEMORY("--item-memory", "handler.itemMemory", "itemMemory"),
  ITEM_GPUS("--item-gpus", "handler.itemGpus", "itemGpus"),
  GPU_DEVICES("--gpu-devices", "handler.gpuDevices", "gpuDevices"),
  ENV("--env", "handler.env", "env"),
  SEND("--send", "handler.send", "send"),
  SEND_INPUT("--send-input", "handler.sendInput", "sendInput"),
  LEASE("--lease", "lease", "lease"),
  MAX_ATTEMPTS("--max-attempts", "maxAttempts", "maxAttempts"),
  RETRY_DELAY("--retry-delay", "retryDelay", "retryDelay"),
  MAX_RETRY_DELAY("--max-retry-delay", "maxRetryDelay", "maxRetryDelay"),
  MAX_FAILED_ITEMS("--max-failed-items", "maxFailedItems", "maxFailedItems"),
  TOLERATE_FAILED_ITEMS("--tolerate-failed-items", "tolerateFailedItems", "tolerateFailedItems"),
  ACTIVE_DEADLINE("--active-deadline", "activeDeadlineSeconds", "deadline"),
  MAX_WAITING_RESULTS("--max-waiting-results", "maxWaitingResultBytes", "maxWaitingResultBytes"),
  CHUNK("--chunk", "chunk", "chunk");

  /** The name on the command line. */
  public final String option;

  /** The path in a WorkQueueJob, below {@code spec}. */
  public final String field;

  /** The name in the Java API. */
  public final String method;

  Setting(String option, String field, String method) {
    this.option = option;
    this.field = field;
    this.method = method;
  }

  /** Throws the usage error that the command line reports for an invalid value of this setting. */
  @SuppressWarnings("DoNotCallSuggester") // It is the callback of a check.
  public void refuseOption(String why) {
    throw GleanerException.configuration(option + " " + why);
  }
}
