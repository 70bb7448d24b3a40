package io.gleaner.statefolder;

import static io.gleaner.statefolder.StateEntry.Durability.CHECKED_HINT;
import static io.gleaner.statefolder.StateEntry.Durability.CHECKED_NOTE;
import static io.gleaner.statefolder.StateEntry.Durability.HINT;
import static io.gleaner.statefolder.StateEntry.Durability.NOTE;
import static io.gleaner.statefolder.StateEntry.Durability.SYNCED;
import static io.gleaner.statefolder.StateEntry.Durability.UNSYNCED;
import static io.gleaner.statefolder.StateEntry.Fate.COPIED_ON_TAKEOVER;
import static io.gleaner.statefolder.StateEntry.Fate.KEPT_FOR_CLIENT;
import static io.gleaner.statefolder.StateEntry.Fate.KEPT_ON_REFRESH;
import static io.gleaner.statefolder.StateEntry.Fate.KEPT_ON_UPDATE;
import static io.gleaner.statefolder.StateEntry.Fate.REMOVED_ON_REFRESH;
import static io.gleaner.statefolder.StateEntry.Fate.REMOVED_ON_TAKEOVER;

import io.gleaner.disk.OwnPath;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Declares everything that the program keeps in a Job's {@link StateFolder}. What is inherited,
 * copied or deleted follows from these declarations, and so does the table in {@code
 * docs/internals/storage.md}.
 *
 * <p>In a pattern, {@code UID} stands for the uid of one version of the Job, and {@code *} for any
 * text. A name belongs to the first entry that it matches.
 */
public enum StateEntry {
  DRAFT("*.new", UNSYNCED, "the new content of a small file, until it is renamed into place"),
  BEING_REMOVED(OwnPath.BEING_REMOVED + "*", UNSYNCED, "an entry that is being deleted"),

  LARGE_OUTPUTS(
      "results-UID.files",
      SYNCED,
      "the large outputs of the results, each with its CRC-32C",
      KEPT_ON_UPDATE),
  RESULTS("results-UID", SYNCED, "the log of results", KEPT_ON_UPDATE, COPIED_ON_TAKEOVER),
  EARLIER(
      "earlier-UID",
      CHECKED_NOTE,
      "which results in the log come from earlier versions of the list"),
  ITEMS(
      "items-UID",
      SYNCED,
      "a copy of a list that was piped in, or computed for a rerun",
      COPIED_ON_TAKEOVER),
  ORDER("order-UID", SYNCED, "the order in which sorted items start"),
  SORTING("sorting-*-UID", UNSYNCED, "temporary files for sorting the items"),
  ATTEMPTS("attempts-UID", UNSYNCED, "the logs of attempts, and uncollected large outputs"),
  PAST_LOGS(
      "past-UID", UNSYNCED, "the logs of items that were done in earlier versions of the list"),
  STAMPS("stamps-UID", UNSYNCED, "the versions of the items' inputs and outputs"),
  PLAN("plan-UID", CHECKED_NOTE, "the checksum of a rerun's list, and any unfinished redo"),
  INPUTS("inputs-UID", CHECKED_NOTE, "the inputs that a refresh has declared", KEPT_ON_UPDATE),
  WORKING_FOLDER(
      "folder-UID",
      CHECKED_NOTE,
      "the folder in which the commands run",
      KEPT_ON_UPDATE,
      KEPT_ON_REFRESH),
  SOURCES(
      "sources-UID",
      CHECKED_NOTE,
      "the digests of the scripts and variables that made the results",
      KEPT_ON_UPDATE,
      KEPT_ON_REFRESH),
  NOTES("notes-UID", CHECKED_NOTE, "the names of the Job's checked notes, to detect a missing one"),
  ENDED("ended-UID", CHECKED_HINT, "how much of the log the last finished run has printed"),
  COMMAND("command-UID", UNSYNCED, "the command that the workers run"),
  CLUSTER("cluster-UID", NOTE, "the cluster to which the Job was applied"),
  REPUBLISH("republish-UID", NOTE, "a marker that published items may be missing from the queue"),
  NEXT(
      "next-UID",
      CHECKED_NOTE,
      "a marker that the Job's next version inherits this version's files"),
  REDONE("redone-UID", NOTE, "a marker that a redo is replacing the Job and saving its results"),
  NEXT_FILES("list-draft-UID", SYNCED, "the files that were prepared for the Job's next version"),
  NEXT_PARAMETERS("list-parameters-UID", CHECKED_NOTE, "the parameters of the Job's next version"),
  NEXT_LIST("list-UID", SYNCED, "the next version's list, as releases before 0.3.0 left it"),
  SHOWN_TABLE(
      "shown-table-*-UID",
      UNSYNCED,
      "the digest of a table of results that the Job has written",
      KEPT_ON_UPDATE,
      KEPT_ON_REFRESH,
      COPIED_ON_TAKEOVER),
  SHOWN_FILE(
      "shown-file*-UID",
      UNSYNCED,
      "which results were printed to a redirected standard output",
      KEPT_ON_UPDATE,
      COPIED_ON_TAKEOVER),
  SHOWN_TERMINAL(
      "shown-terminal-UID",
      UNSYNCED,
      "which results were printed to a terminal",
      KEPT_ON_UPDATE,
      COPIED_ON_TAKEOVER),
  SHOWN_FOLDER(
      "shown-folder-UID",
      UNSYNCED,
      "the id that releases before 0.4.0 gave to a folder per item",
      KEPT_ON_UPDATE,
      COPIED_ON_TAKEOVER),
  SKIPPED(
      "shown-job-log-UID",
      SYNCED,
      "the items that --resume has left out",
      KEPT_ON_UPDATE,
      COPIED_ON_TAKEOVER),
  OLD_SHOWN(
      "shown-UID",
      SYNCED,
      "what release 0.1.0-SNAPSHOT (2026-11-28) had printed",
      COPIED_ON_TAKEOVER),
  OLD_COMMAND("command", UNSYNCED, "the command, as release 0.1.0-SNAPSHOT (2026-11-28) left it"),
  OLD_HELD("held-UID", SYNCED, "the outputs that release 0.1.0-SNAPSHOT (2026-11-28) held back"),
  OLD_KNOWN("known-UID", UNSYNCED, "an index that releases before 0.3.0 made for an update"),

  SET_ASIDE(
      "set-aside", SYNCED, "the results and other files of Jobs that the ledger does not know"),
  SAVED_RESULTS("saved-results", SYNCED, "the results of the last five Jobs that a redo replaced"),
  SUSPENDED(
      "suspended", NOTE, "the uid of a suspended Job, so that its next version is suspended too"),
  TOLD_OF_ROUNDS(
      "told-of-rounds",
      HINT,
      "a marker that a fill has warned that it prints the results of earlier rounds again"),
  KEY_COLUMNS("key-columns", CHECKED_NOTE, "the columns that identify each row of an input table"),
  STORED_RUN("run.json", HINT, "the command line of the last run"),
  CALL("call", HINT, "the digest of an unnamed run's command line"),
  LAST_SEEN("last-seen", HINT, "the Job's state when its last run ended"),
  PROGRESS("progress.json", HINT, "the progress, for commands on other nodes"),
  PAGE_KEY("page-key", HINT, "the access key of the run's web page"),
  DETACHED_LOG("run.log", UNSYNCED, "the messages of a detached run"),
  DETACHED_INPUT("input", UNSYNCED, "the piped input of a detached run"),
  CHECKPOINT_FOLDERS(
      "checkpoint-folders",
      CHECKED_NOTE,
      "the paths of the checkpoint folders, which are deleted with the Job"),
  OUTPUT_FOLDERS(
      "output-folders",
      UNSYNCED,
      "the folders and uids of partial outputs, which are deleted with the Job"),
  PLACED_FILES(
      "placed-files", UNSYNCED, "the paths and versions of the items' finished output files"),
  REPLACED_FILES(
      "replaced-files",
      UNSYNCED,
      "a list of files that outputs have replaced, and that may be inputs of later items"),
  FILE_PATTERNS("file-patterns", CHECKED_HINT, "the last run's patterns of outputs and inputs"),
  WORKER_LOGS("logs", UNSYNCED, "what the workers themselves have printed", REMOVED_ON_REFRESH),
  LOCAL_WORKERS("local-workers", UNSYNCED, "the locks of local workers", REMOVED_ON_TAKEOVER),
  CLASS_PATH("class-path", HINT, "the class path of Java workers"),
  PACKED_SOFTWARE("packed", UNSYNCED, "the packed environment of --software"),
  SSH_WORKERS("ssh-*", NOTE, "the workers that may be running on an SSH host"),
  SLURM_RUN("slurm-run-*", NOTE, "the shared folder of a run on Slurm"),
  SLURM_BATCH_JOB("slurm-batch-job", HINT, "the Slurm job of a run that is itself a batch job"),
  SLURM_REQUEUE(
      "slurm-requeue", HINT, "the number of consecutive Slurm batch jobs without progress"),
  CLUSTER_SERVER(
      "kubernetes-server.json",
      NOTE,
      "a record of the Job's private server in a Kubernetes cluster"),
  WORKER_COMMAND("worker-*.command", HINT, "the command of one worker of an applied Job"),
  ITEM_KEYS("keys", NOTE, "the JSON keys that an applied Job's command uses"),
  PYTHON("python", SYNCED, "the files of the Python package", KEPT_FOR_CLIENT),

  LOCK("lock", UNSYNCED, "the lock of the folder's owner"),
  OWNERS("owners", SYNCED, "the sequence number and heartbeat of the folder's owner"),
  OWNER_PID("coordinator.pid", HINT, "the process id of the folder's owner"),
  UPGRADE_LOCK(
      "upgrade.lock",
      UNSYNCED,
      "the lock for converting files of release 0.1.0-SNAPSHOT (2026-11-28)"),
  REDIS("redis", SYNCED, "the data of the embedded Redis", COPIED_ON_TAKEOVER),
  REDIS_REPLACED("redis.replaced", SYNCED, "the old data of the embedded Redis, during a takeover"),
  REDIS_CONFIGURATION("redis.conf", HINT, "the configuration of the embedded Redis"),
  REDIS_URI("redis.uri", HINT, "the address of the embedded Redis", REMOVED_ON_TAKEOVER),
  REDIS_PID("redis.pid", UNSYNCED, "the process id of the embedded Redis"),
  REDIS_PROGRAM("redis.program", HINT, "which server program has written the embedded Redis' data"),
  REDIS_LOG("redis.log", UNSYNCED, "the log of the embedded Redis"),
  REDIS_OLD_LOG("redis.log.1", UNSYNCED, "the log of the embedded Redis' previous start"),
  GATEWAY("gateway", HINT, "the address and key of the run's TLS gateway");

  /** How an entry is written, and what a power cut can do to it. */
  public enum Durability {
    /** A small text with a checksum, which is synced and then renamed into place. */
    CHECKED_NOTE,
    /** A small text that is synced and then renamed. Its own format shows damage. */
    NOTE,
    /** A {@link #HINT} with a checksum, because a part of it would look valid. */
    CHECKED_HINT,
    /** A small text that is renamed into place without a sync. Losing it loses no work. */
    HINT,
    /** Data that its owner syncs before anything depends on it. */
    SYNCED,
    /** Data that is not synced as a whole, and whose readers expect gaps. */
    UNSYNCED;

    public boolean hasChecksum() {
      return this == CHECKED_NOTE || this == CHECKED_HINT;
    }

    boolean isSynced() {
      return this == CHECKED_NOTE || this == NOTE || this == SYNCED;
    }
  }

  /**
   * A departure from the usual fate. Usually an entry with a uid ends with its version of the Job,
   * any other lasts until the Job is deleted, and a takeover leaves both alone.
   */
  public enum Fate {
    /** The next version of the Job inherits it when the log of results is continued. */
    KEPT_ON_UPDATE,
    /** The next version of the Job inherits it when the log of results is rewritten. */
    KEPT_ON_REFRESH,
    /** A refresh deletes it, although it has no uid. */
    REMOVED_ON_REFRESH,
    /** A replaced owner may have it open, so its successor works on a copy. */
    COPIED_ON_TAKEOVER,
    /** It describes processes of the replaced owner's machine. */
    REMOVED_ON_TAKEOVER,
    /** It stays when the Python package deletes the Job to make another of the same name. */
    KEPT_FOR_CLIENT
  }

  private static final String UID = "UID";

  private final String pattern;
  private final Durability durability;
  private final String purpose;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
  private final List<Fate> fates;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
  private final List<String> fixedParts;

  StateEntry(String pattern, Durability durability, String purpose, Fate... fates) {
    this.pattern = pattern;
    this.durability = durability;
    this.purpose = purpose;
    this.fates = List.of(fates);
    this.fixedParts = List.of(pattern.replace(UID, "*").split("\\*", -1));
  }

  /** Returns the entry to which a file name belongs, or empty if the name is not declared. */
  public static Optional<StateEntry> of(String name) {
    return Stream.of(values()).filter(entry -> entry.matches(name)).findFirst();
  }

  private boolean matches(String name) {
    int at = -1;
    for (String part : fixedParts) {
      // A part that varies has at least one character.
      int found = at < 0 ? (name.startsWith(part) ? 0 : -1) : name.indexOf(part, at + 1);
      if (found < 0) {
        return false;
      }
      at = found + part.length();
    }
    return fixedParts.size() == 1 ? name.equals(pattern) : name.endsWith(fixedParts.getLast());
  }

  /** Returns the name, with {@code UID} and {@code *} for the parts that vary. */
  public String pattern() {
    return pattern;
  }

  /** Returns the file name of an entry whose pattern has no part that varies. */
  public String fileName() {
    return fileName("", "");
  }

  /** Returns the file name that has {@code detail} in place of the star, and this uid. */
  public String fileName(String detail, String uid) {
    return pattern.replace(UID, uid).replace("*", detail);
  }

  /** Returns the text with which all of the entry's names begin. */
  public String prefix() {
    return fixedParts.get(0);
  }

  /** Returns whether the entry belongs to one version of the Job, and has its uid in its name. */
  public boolean hasUid() {
    return pattern.contains(UID);
  }

  /** Returns the end that this entry's names have for a uid, such as {@code -UID.files}. */
  public String ending(String uid) {
    return "-" + uid + pattern.substring(pattern.indexOf(UID) + UID.length());
  }

  public Durability durability() {
    return durability;
  }

  /** Returns a phrase that says what the entry holds. */
  public String purpose() {
    return purpose;
  }

  public boolean is(Fate fate) {
    return fates.contains(fate);
  }
}
