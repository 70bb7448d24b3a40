package io.gleaner.settings;

import static io.gleaner.settings.Setting.Resuming.FIXED;
import static io.gleaner.settings.Setting.Resuming.NEW_COMMAND;
import static io.gleaner.settings.Setting.Section.RESOURCES;
import static io.gleaner.settings.Setting.Visibility.INTERNAL;
import static io.gleaner.settings.Setting.Visibility.REFERENCE;
import static io.gleaner.settings.Setting.forLedger;
import static io.gleaner.settings.Setting.forWorkers;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Chunk;
import io.gleaner.item.Size;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import io.gleaner.retry.FailureRule;
import io.gleaner.retry.RetryPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The declarations of a Job's settings. The flags, the fields of a WorkQueueJob, the arguments of
 * workers and the reference are all derived from them. A rule that involves several settings
 * belongs in {@link SettingsCheck}.
 *
 * <p>The help lists the settings in this order. So does the stored identity of a Job, so the
 * settings that need {@code --new-command} must keep their order.
 */
public final class JobSettings {
  private static final List<Setting<?>> ALL = new ArrayList<>();

  /** The most items that one worker runs at once. */
  public static final int MAX_CONCURRENCY = 1000;

  /** The value of {@link #DRAIN} for a run that a person or a Java program is waiting for. */
  public static final Duration ATTENDED_DRAIN = Duration.ofSeconds(5);

  /** The value of {@link #MAX_LEASE} for the workers that a run starts. */
  public static final Duration RUN_MAX_LEASE = Duration.ofHours(1);

  /**
   * The default of {@link #MAX_LEASE} for a separately started worker. Nobody reports its death, so
   * its items may wait this long.
   */
  public static final Duration WORKER_MAX_LEASE = Duration.ofMinutes(3);

  private static final String AMOUNT_RANGE = "must be between 0.001 and 10000.";
  private static final String MEMORY_RANGE = "must be at least 1M: write a unit, as in 500M or 2G.";
  private static final String NOT_NEGATIVE = "must not be negative.";

  // The settings that workers apply.

  /** A worker that is not told its concurrency may choose one, so the default is passed too. */
  public static final Setting<Integer> CONCURRENCY =
      declare(
          forWorkers("--concurrency", SettingType.INT)
              .aliases("-c")
              .label("K")
              .field("handler.concurrency")
              .method("concurrency")
              .byDefault(1)
              .alwaysPassed()
              .require(
                  count -> count >= 1 && count <= MAX_CONCURRENCY,
                  count -> "must be between 1 and %s, not %s.".formatted(MAX_CONCURRENCY, count))
              .help(
                  "Number of items that each worker process runs at once, from 1 to 1000. If you give -c to gleaner run, -p sets the number of workers, so -p 4 -c 2 runs 8 items at once. Default: ${DEFAULT-VALUE}. However, without -c, gleaner run normally uses as few worker processes as possible, each with several items at once."));

  public static final Setting<Boolean> SHELL =
      declare(
          forWorkers("--shell", SettingType.SWITCH)
              .method("shell")
              .resuming(NEW_COMMAND)
              .help(
                  "Run the command in your shell, which allows pipes and redirections. Placeholders are quoted for you. If no command is given, each item is run as a shell command."));

  public static final Setting<Boolean> QUOTE =
      declare(
          forWorkers("--quote", SettingType.SWITCH)
              .aliases("-q")
              .resuming(NEW_COMMAND)
              .visibility(REFERENCE)
              .help("With --shell, quote each word of the command."));

  public static final Setting<String> REPLACE =
      declare(
          forWorkers("-I", SettingType.TEXT)
              .aliases("--replace")
              .method("itemPlaceholder")
              .byDefault("{}")
              .resuming(NEW_COMMAND)
              .visibility(REFERENCE)
              .require(
                  text -> !text.isEmpty(), "must not be empty: give a placeholder, as in -I @.")
              .help("Use TEXT instead of {} as the placeholder for the item."));

  public static final Setting<String> WORKDIR =
      declare(
          forWorkers("--workdir", SettingType.TEXT)
              .aliases("--wd", "--work-dir")
              .label("FOLDER")
              .method("workdir")
              .resuming(NEW_COMMAND)
              .require(
                  folder -> !folder.equals("..."),
                  "... (a temporary folder) is not supported: name a folder, such as 'work/{#}'.")
              .help(
                  "Run the command in FOLDER, which may contain placeholders and is created if needed."));

  public static final Setting<ItemUse> ITEM_USE =
      declare(
          forWorkers("--item-use", SettingType.ITEM_USE)
              .byDefault(ItemUse.ONCE)
              .resuming(NEW_COMMAND)
              .visibility(INTERNAL)
              .help("How {} is expanded."));

  public static final Setting<List<String>> KNOWN_KEYS =
      declare(
          forWorkers("--known-key", SettingType.TEXT_SET)
              .visibility(INTERNAL)
              .help("A column name that some items have. Items without it fail."));

  public static final Setting<List<String>> KEY_COLUMNS =
      declare(
          forWorkers("--key-column", SettingType.TEXTS)
              .visibility(INTERNAL)
              .help("A column by which messages name a row."));

  public static final Setting<Boolean> STDIN =
      declare(
          forWorkers("--stdin", SettingType.SWITCH)
              .field("handler.stdin")
              .method("itemsOnStandardInput")
              .resuming(NEW_COMMAND)
              .help(
                  "Pass each item on the command's standard input instead of as its last argument."));

  public static final Setting<Boolean> COLUMNS =
      declare(
          forWorkers("--columns", SettingType.SWITCH)
              .field("handler.columns")
              .method("columns")
              .resuming(NEW_COMMAND)
              .help(
                  "Treat each item as a JSON array or object of columns: {1} is the first column, {name} the column with that name, and {} all columns. If the items are JSON objects, {name} needs this option only if you also use {} or --stdin. If a Job was filled with --csv, --colsep, -N or several ::: lists, gleaner worker also needs this option to combine a column placeholder with {} or --stdin."));

  public static final Setting<Duration> ITEM_TIMEOUT =
      declare(
          forWorkers("--item-timeout", SettingType.DURATION)
              .field("handler.itemTimeout")
              .method("itemTimeout")
              .orPlaceholder()
              .orNone()
              .require(
                  atLeast(Duration.ofMillis(1)), "must be more than 0; leave it out for no limit.")
              .help(
                  "Stop and fail an attempt that runs longer than this duration, such as 30s or 5m. D may be a placeholder such as '{limit}'. Default: no limit."));

  public static final Setting<Boolean> CHECKPOINTS =
      declare(
          forWorkers("--checkpoints", SettingType.SWITCH)
              .field("handler.checkpoints")
              .method("checkpoints")
              .help(
                  "Give each item a folder for saving its progress. The folder is kept until the item has succeeded, and its path is in GLEANER_CHECKPOINT. If an attempt changes the folder and is then stopped by a time limit or preemption, that attempt does not count towards --max-attempts. After 100 such attempts of one item, further attempts do count."));

  public static final Setting<String> CHECKPOINT_DIR =
      declare(
          forWorkers("--checkpoint-dir", SettingType.TEXT)
              .label("DIR")
              .field("handler.checkpointDir")
              .method("checkpoints")
              .byDefault("")
              .require(
                  folder -> !folder.isEmpty() && folder.indexOf('\0') < 0, "must name a folder.")
              .help(
                  "Keep the folders of --checkpoints below DIR. Default: the current folder. An SSH host or pod that does not share that folder uses its own disk by default."));

  /** Never set for pods. */
  public static final Setting<String> RUN_FOLDER =
      declare(
          forWorkers("--run-folder", SettingType.TEXT)
              .visibility(INTERNAL)
              .help(
                  "The folder that checkpoints belong to, if the worker's own folder does not last."));

  public static final Setting<Boolean> LOCAL_CHECKPOINTS =
      declare(
          forWorkers("--local-checkpoints", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help("Other hosts may not see this worker's checkpoints."));

  public static final Setting<WarnSignal> WARN_SIGNAL =
      declare(
          forWorkers("--warn-signal", SettingType.WARN_SIGNAL)
              .field("handler.warnSignal")
              .method("warnSignal")
              .require(signal -> signal.lead().toMillis() > 0, "needs a duration of more than 0.")
              .help(
                  "Warn the command before it reaches --item-timeout or a Slurm time limit. For example, USR1@60s sends SIGUSR1 one minute before the limit. On preemption or Ctrl-C, the signal is sent at once. If the command then stops before its work is done, it must use a non-zero exit code, because 0 means success."));

  public static final Setting<Duration> LINGER =
      declare(
          forWorkers("--linger", SettingType.DURATION)
              .method("linger")
              .byDefault(Duration.ofSeconds(10))
              .require(atLeast(Duration.ZERO), NOT_NEGATIVE)
              .help(
                  "After a command exits, wait up to this duration for its background processes, and then kill them. Default: ${DEFAULT-VALUE}."));

  public static final Setting<Duration> GRACE =
      declare(
          forWorkers("--grace", SettingType.DURATION)
              .field("handler.grace")
              .method("grace")
              .byDefault(Duration.ofSeconds(2))
              .alwaysPassed()
              .require(atLeast(Duration.ZERO), NOT_NEGATIVE)
              .help(
                  "When a running command has to be stopped, wait this duration after SIGTERM before sending SIGKILL. Default: ${DEFAULT-VALUE}."));

  public static final Setting<Duration> DRAIN =
      declare(
          forWorkers("--drain", SettingType.DURATION)
              .field("handler.drain")
              .method("drain")
              .byDefault(Duration.ofSeconds(20))
              .alwaysPassed()
              .require(atLeast(Duration.ZERO), NOT_NEGATIVE)
              .help(
                  "How long to wait for running items to finish when the run is interrupted or the worker is asked to stop. Default: "
                      + SettingType.DURATION.describe(ATTENDED_DRAIN)
                      + " for gleaner run, and ${DEFAULT-VALUE} for gleaner worker and a WorkQueueJob. With --warn-signal, the default for gleaner run is the duration given in that option."));

  public static final Setting<Long> MAX_RESULT =
      declare(
          forWorkers("--max-result", SettingType.BYTES)
              .field("handler.maxResultBytes")
              .method("maxResultBytes")
              .byDefault(SizeLimits.UNLIMITED)
              .require(atLeast(1L), "must be at least 1 byte; leave it out for no limit.")
              .help(
                  "Maximum size of one item's standard output, such as 64k or 8MiB. An item that prints more fails and is not retried. Default: no limit."));

  public static final Setting<String> CLASSPATH =
      declare(
          forWorkers("--handler-classpath", SettingType.TEXT)
              .label("PATH")
              .field("handler.classpath")
              .method("handler")
              .help(
                  "Process items with a Java WorkHandler instead of a command. PATH is its class path: jars and folders, separated by colons. 'lib/*' stands for all jars in lib."));

  public static final Setting<String> HANDLER =
      declare(
          forWorkers("--handler", SettingType.TEXT)
              .label("NAME")
              .field("handler.name")
              .method("handler")
              .resuming(NEW_COMMAND)
              .help(
                  "With the value 'stream', keep the command running and send it one item after another as JSON Lines, instead of starting it for each item.",
                  "With --handler-classpath, NAME selects the WorkHandler if there are several."));

  /** Workers are given this setting as a {@link #HANDLER}, see {@link PythonHandler}. */
  public static final Setting<String> PYTHON =
      declare(
          forWorkers("--python", SettingType.TEXT)
              .label("MODULE:FUNCTION")
              .method("python")
              .resuming(NEW_COMMAND)
              .check(PythonHandler::check)
              .help(
                  "Call this Python function for each item, and print what it returns. Items that run at the same time normally use separate Python processes, which are reused for later items. COMMAND is then the interpreter. Default interpreter: python3."));

  public static final Setting<String> OUTPUT =
      declare(
          forWorkers("--output", SettingType.TEXT)
              .label("FILE")
              .field("handler.output")
              .method("output")
              .resuming(NEW_COMMAND)
              .help(
                  "Name of the file or folder that the command creates for each item. FILE contains placeholders. The command must write to {output}, a temporary path that is renamed to FILE when the item succeeds, so a failure never leaves a partial file. Example: --output '{.}.jpg' -- convert {} {output}"));

  public static final Setting<List<String>> WHEN_NEWER =
      declare(
          forWorkers("--when-newer", SettingType.TEXT_OR_TEXTS)
              .label("FILE")
              .field("handler.whenNewer")
              .method("whenNewer")
              .help(
                  "Declare a file or folder as an input of each item. FILE may contain placeholders. With --refresh, an item runs again when an input has changed. Files that the command names with a placeholder are inputs already, so declare only the others. Without --refresh, this option works like make: an item runs only if its --output file is missing or older than an input. Can be repeated."));

  /** Set for the workers of a Job that {@code --refresh} has planned. */
  public static final Setting<Boolean> PLANNED =
      declare(
          forWorkers("--planned", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help(
                  "The run has chosen the items by their files, so skip none and accept no found items."));

  /** Set for the workers of a Job whose script was written for a Slurm array. */
  public static final Setting<Boolean> ARRAY_INDEX =
      declare(
          forWorkers("--array-index", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help("Set SLURM_ARRAY_TASK_ID to each item that is a whole number."));

  /** Set for the workers of a Job whose script cannot do without that index. */
  public static final Setting<Boolean> NEEDS_ARRAY_INDEX =
      declare(
          forWorkers("--needs-array-index", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help("Fail each item that is not a whole number."));

  public static final Setting<Double> ITEM_CPUS =
      declare(
          forWorkers("--item-cpus", SettingType.AMOUNT)
              .field("handler.itemCpus")
              .method("itemCpus")
              .orPlaceholder()
              .byDefault(0.0)
              .section(RESOURCES)
              .require(JobSettings::isAmount, AMOUNT_RANGE)
              .help(
                  "Number of CPUs that each item uses. Gleaner runs only as many items at once as fit on the worker's CPUs. N may be a fraction, or a placeholder such as '{threads}'. This option also sets OMP_NUM_THREADS and similar variables, unless you have set them."));

  public static final Setting<Long> ITEM_MEMORY =
      declare(
          forWorkers("--item-memory", SettingType.MEMORY)
              .field("handler.itemMemory")
              .method("itemMemory")
              .orPlaceholder()
              .byDefault(0L)
              .section(RESOURCES)
              .require(JobSettings::isMemory, MEMORY_RANGE)
              .help(
                  "Memory that each item may use, such as 500M, 4G or the placeholder '{memory}'. Gleaner runs only as many items at once as fit into the worker's memory. An item that uses more than SIZE is stopped, and its next attempt gets twice as much memory."));

  public static final Setting<Double> ITEM_GPUS =
      declare(
          forWorkers("--item-gpus", SettingType.AMOUNT)
              .field("handler.itemGpus")
              .method("itemGpus")
              .orPlaceholder()
              .byDefault(0.0)
              .section(RESOURCES)
              .require(JobSettings::isAmount, AMOUNT_RANGE)
              .require(
                  count -> count <= 1 || count == Math.rint(count),
                  "must be a whole number, or a fraction below 1.")
              .help(
                  "Give each running item N GPUs of its own, listed in CUDA_VISIBLE_DEVICES. For GPUs other than NVIDIA's, ROCR_VISIBLE_DEVICES is set too. If N is 0.5, two items share each GPU. N may be a placeholder such as '{gpus}'. If the placeholder's value is 0 for an item, that item sees no GPU. By default, the number of GPUs decides how many items run at once."));

  public static final Setting<List<String>> ITEM_DEFAULT =
      declare(
          forWorkers("--item-default", SettingType.ASSIGNMENTS)
              .field("handler.itemDefaults")
              .method("itemDefault")
              .section(RESOURCES)
              .help(
                  "The value to use when a placeholder refers to an empty cell or a missing field. This applies to options such as --item-memory '{memory}'. NAME is cpus, memory, gpus or timeout. Examples: memory=2G or timeout=none. Can be repeated. Without a default, an empty cell or a missing field is an error."));

  public static final Setting<String> ITEM_DURATION =
      declare(
          forWorkers("--item-duration", SettingType.TEXT)
              .visibility(INTERNAL)
              .help("A placeholder for the time that an item is expected to take."));

  public static final Setting<Double> WORKER_CPUS =
      declare(
          forWorkers("--worker-cpus", SettingType.AMOUNT)
              .field("handler.workerCpus")
              .method("workerCpus")
              .byDefault(0.0)
              .section(RESOURCES)
              .require(JobSettings::isAmount, AMOUNT_RANGE)
              .help(
                  "Total number of CPUs that the items on one machine may reserve. Default: the worker's GLEANER_WORKER_CPUS, or else all CPUs that the worker may use."));

  public static final Setting<Long> WORKER_MEMORY =
      declare(
          forWorkers("--worker-memory", SettingType.MEMORY)
              .field("handler.workerMemory")
              .method("workerMemory")
              .byDefault(0L)
              .section(RESOURCES)
              .require(JobSettings::isMemory, MEMORY_RANGE)
              .help(
                  "Total memory that the items on one machine may reserve. Default: the worker's GLEANER_WORKER_MEMORY. If that variable is not set, the default is all memory that the worker may use, minus 256M for the worker itself."));

  public static final Setting<Size> LEAST_SIZE =
      declare(
          forWorkers("--least-size", SettingType.SIZE)
              .byDefault(Size.NONE)
              .visibility(INTERNAL)
              .help("The worker takes only items that need at least this much."));

  public static final Setting<List<String>> GPU_DEVICES =
      declare(
          forWorkers("--gpu-devices", SettingType.COMMA_LIST)
              .field("handler.gpuDevices")
              .method("gpuDevices")
              .section(RESOURCES)
              .require(
                  names -> names.stream().allMatch(it -> it.matches("[0-9]+|[A-Za-z][\\w:/.-]*")),
                  "must list indexes or UUIDs one by one, as in 0,1,2.")
              .require(
                  names -> Set.copyOf(names).size() == names.size(),
                  "lists a device twice. To share a GPU, give each item a fraction of one.")
              .help(
                  "The GPUs that --item-gpus hands out, such as 0,1,3. Default: those in the worker's CUDA_VISIBLE_DEVICES or ROCR_VISIBLE_DEVICES, or else all that nvidia-smi lists."));

  public static final Setting<List<String>> ENV =
      declare(
          forWorkers("--env", SettingType.ASSIGNMENTS)
              .field("handler.env")
              .method("env")
              .section(RESOURCES)
              .help(
                  "Set an environment variable for the command. VALUE may contain placeholders. With only NAME, the command gets the value from your environment. Can be repeated."));

  public static final Setting<String> CONTAINER =
      declare(
          forWorkers("--container", SettingType.TEXT)
              .label("IMAGE")
              .method("container")
              .resuming(NEW_COMMAND)
              .section(RESOURCES)
              .require(
                  image -> image.matches("[^-\\s{}\0][^{}\0\n]*"),
                  "must name one image for all items, such as debian:13 or tools.sif.")
              .help(
                  "Run the command in a container of this image, such as debian:13 or tools.sif. The command has the same user and working folder as it would have without a container. Each host pulls the image once. With --on kubernetes, this option is the same as --image."));

  public static final Setting<String> CONTAINER_ENGINE =
      declare(
          forWorkers("--container-engine", SettingType.TEXT)
              .label("NAME")
              .method("containerEngine")
              .section(RESOURCES)
              .require(
                  name -> name.matches("apptainer|singularity|podman|docker"),
                  name ->
                      "must be apptainer, singularity, podman or docker, not '%s'.".formatted(name))
              .help(
                  "The container engine to use for --container: apptainer, singularity, podman or docker. Default: the first of these engines that works on the host and already has the image. If none has the image, the default is the first that works. On Slurm, docker is used only if you choose it."));

  public static final Setting<List<String>> CONTAINER_ARG =
      declare(
          forWorkers("--container-arg", SettingType.TEXTS)
              .label("ARG")
              .method("containerArg")
              .section(RESOURCES)
              .require(
                  words -> words.isEmpty() || words.get(0).matches("(?s)-[^\\s=]+(=.*)?"),
                  "takes one argument of the engine at a time, such as --volume=/data:/data.")
              .require(
                  words ->
                      words.stream()
                          .noneMatch(it ->
                              it.matches(
                                  "-i?[dt][dit]*|--(detach|tty|name|restart|entrypoint|init|pid|rm)(=.*)?")),
                  "cannot pass --detach, --tty, --name, --restart, --entrypoint, --init, --pid or --rm, because Gleaner starts, signals and removes the containers itself.")
              .help(
                  "Pass an extra argument to the container engine when it starts a container, as in --container-arg=--volume=/data:/data. Can be repeated."));

  public static final Setting<String> CONTAINER_FILE =
      declare(
          forWorkers("--container-file", SettingType.TEXT)
              .visibility(INTERNAL)
              .help("The copy of the image that the run has pulled or sent for Apptainer."));

  public static final Setting<List<String>> EDITABLE_PATH =
      declare(
          forWorkers("--editable-path", SettingType.TEXTS)
              .visibility(INTERNAL)
              .help(
                  "A folder with the source of an editable package, which is added to PYTHONPATH. It lies in or above a path of --send."));

  public static final Setting<Boolean> AS_MANY_AS_FIT =
      declare(
          forWorkers("--as-many-as-fit", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help("Let each worker decide how many items it runs at once."));

  public static final Setting<String> SOFTWARE =
      declare(
          forWorkers("--software", SettingType.TEXT)
              .label("DIR")
              .method("software")
              .require(
                  folder -> !folder.isEmpty() && folder.indexOf('\0') < 0,
                  "must name a folder. If it was given as a variable, that variable is empty.")
              .help(
                  "Run commands with this conda environment, virtual environment or other folder. DIR/bin comes first on the commands' PATH. DIR is copied once to each SSH host, unless the host already sees DIR on a shared file system. If DIR has a script named prepare, that script runs once on each host, unless DIR is a conda or virtual environment."));

  public static final Setting<List<String>> SEND =
      declare(
          forWorkers("--send", SettingType.TEXTS)
              .label("FILE")
              .method("send")
              .require(
                  files -> files.stream().noneMatch(it -> it.isEmpty() || it.indexOf('\0') >= 0),
                  "must name a file or a folder.")
              .help(
                  "Copy this file or folder, such as a script, to each SSH host or pod. No copy is made for a host that sees your current folder on a shared file system. Can be repeated."));

  public static final Setting<List<String>> SEND_INPUT =
      declare(
          forWorkers("--send-input", SettingType.TEXTS)
              .label("FILE")
              .method("sendInput")
              .help(
                  "Copy each item's input file or folder to the SSH host or pod that runs the item, and remove the copy afterwards. FILE has placeholders, and is usually '{}'. Can be repeated."));

  /**
   * Only {@code gleaner worker} has this flag, because a run decides it for each of its workers.
   */
  public static final Setting<Boolean> SEND_OUTPUT =
      declare(
          forWorkers("--send-output", SettingType.SWITCH)
              .help(
                  "Send each item's --output file along with its result. Use this when results are collected on a machine that cannot see this worker's files. The file is saved in the folder in which results are collected. The file's size counts towards --max-result."));

  public static final Setting<Boolean> SCRATCH_FOLDER =
      declare(
          forWorkers("--scratch-folder", SettingType.SWITCH)
              .visibility(INTERNAL)
              .help("The worker does not run in the run's folder."));

  /** A run gives its workers {@link #RUN_MAX_LEASE} unless the user has chosen a lease. */
  public static final Setting<Duration> MAX_LEASE =
      declare(
          forWorkers("--max-lease", SettingType.DURATION)
              .field("handler.maxLease")
              .method("maxLease")
              .require(atLeast(LedgerSpec.MIN_LEASE), "must be at least 3s.")
              .help(
                  "Limit how far an item's lease can grow. The lease is the time for which a worker may keep running the item without contact with the servers. After an item has run for 30s, its lease grows to 3 minutes, or to the item's running time if that is longer. Leases do not grow with --speculate. Default: "
                      + SettingType.DURATION.describe(RUN_MAX_LEASE)
                      + " for gleaner run, and "
                      + SettingType.DURATION.describe(WORKER_MAX_LEASE)
                      + " for gleaner worker. If the Job uses --lease or was created with gleaner apply, leases grow only if you set --max-lease."));

  // The settings that the ledger applies.

  public static final Setting<Duration> LEASE =
      declare(
          forLedger("--lease", SettingType.DURATION)
              .field("lease")
              .method("lease")
              .byDefault(Duration.ofMillis(LedgerSpec.DEFAULT_LEASE_MILLIS))
              .resuming(FIXED)
              .require(atLeast(LedgerSpec.MIN_LEASE), "must be at least 3s.")
              .help(
                  "How long a worker may go without a heartbeat before its items are given to other workers. Default: ${DEFAULT-VALUE}, but longer for long-running items (see --max-lease)."));

  public static final Setting<Integer> MAX_ATTEMPTS =
      declare(
          forLedger("--max-attempts", SettingType.INT)
              .field("maxAttempts")
              .method("maxAttempts")
              .byDefault(RetryPolicy.DEFAULT.maxAttempts())
              .require(atLeast(1), count -> "must be at least 1, not %s.".formatted(count))
              .help(
                  "Maximum number of attempts per item, including the first. Default: ${DEFAULT-VALUE}."));

  public static final Setting<Duration> RETRY_DELAY =
      declare(
          forLedger("--retry-delay", SettingType.DURATION)
              .field("retryDelay")
              .method("retryDelay")
              .byDefault(Duration.ofMillis(RetryPolicy.DEFAULT.initialDelayMillis()))
              .require(atLeast(Duration.ZERO), NOT_NEGATIVE)
              .help(
                  "Delay before an item's first retry. The delay doubles with each further retry. Default: ${DEFAULT-VALUE}."));

  public static final Setting<Duration> MAX_RETRY_DELAY =
      declare(
          forLedger("--max-retry-delay", SettingType.DURATION)
              .field("maxRetryDelay")
              .method("maxRetryDelay")
              .byDefault(Duration.ofMillis(RetryPolicy.DEFAULT.maxDelayMillis()))
              .help(
                  "Maximum delay between retries. Default: ${DEFAULT-VALUE}, or --retry-delay if that is longer."));

  public static final Setting<List<FailureRule>> ON_EXIT =
      declare(
          forLedger("--on-exit", SettingType.FAILURE_RULES)
              .field("onExit")
              .method("onExit")
              .help(
                  "Choose what happens when the command exits with one of these codes. The default ACTION is Count, which retries the item. FailIndex fails the item without a retry. FailJob fails the whole Job. Succeed treats the item as done, which is useful for grep's exit code 1. Ignore retries the item without using up an attempt. Wait:D is like Ignore, but the Job also starts no items for duration D. If one item keeps causing such pauses while other items succeed, only that item waits. For example, 75=Wait:30s matches one code, the rule 2,64-78=FailIndex matches several, and !1,2=FailJob matches all codes except 1 and 2. May be repeated; the first matching rule applies."));

  /** The value is the minimum time between two starts in microseconds, or 0 for no limit. */
  public static final Setting<Long> RATE =
      declare(
          forLedger("--rate", SettingType.RATE)
              .field("rate")
              .method("rate")
              .byDefault(0L)
              .help(
                  "Start at most N attempts per second (N/s), minute (N/m) or hour (N/h), evenly spaced across all workers. Default: no limit."));

  public static final Setting<Long> MAX_FAILED_ITEMS =
      declare(
          forLedger("--max-failed-items", SettingType.LONG)
              .field("maxFailedItems")
              .method("maxFailedItems")
              .require(atLeast(0L), NOT_NEGATIVE)
              .help(
                  "Fail the Job immediately when more than N items have failed permanently. Default: no limit."));

  public static final Setting<Long> TOLERATE_FAILED_ITEMS =
      declare(
          forLedger("--tolerate-failed-items", SettingType.LONG)
              .field("tolerateFailedItems")
              .method("tolerateFailedItems")
              .require(atLeast(0L), NOT_NEGATIVE)
              .help(
                  "Treat the Job as successful if at most N items failed permanently. Default: 0."));

  public static final Setting<Duration> ACTIVE_DEADLINE =
      declare(
          forLedger("--active-deadline", SettingType.DURATION)
              .field("activeDeadlineSeconds")
              .method("deadline")
              .require(atLeast(Duration.ofMillis(1)), "must be more than 0.")
              .help(
                  "Fail the Job if it is still running after this duration, such as 2h. Default: no limit."));

  public static final Setting<Long> MAX_WAITING_RESULTS =
      declare(
          forLedger("--max-waiting-results", SettingType.BYTES)
              .field("maxWaitingResultBytes")
              .method("maxWaitingResultBytes")
              .byDefault(LedgerSpec.DEFAULT_MAX_WAITING_RESULT_BYTES)
              .require(atLeast(1L), "must be at least 1 byte.")
              .help(
                  "Workers stop taking items while this much output is waiting to be collected. Default: ${DEFAULT-VALUE}."));

  public static final Setting<Boolean> DISCARD_RESULTS =
      declare(
          forLedger("--discard-results", SettingType.SWITCH)
              .method("discardResults")
              .resuming(FIXED)
              .help(
                  "Store no results, only which items are done and which have failed. Use this for a Job that only has side effects. No process then has to collect results."));

  public static final Setting<Boolean> SPECULATE =
      declare(
          forLedger("--speculate", SettingType.SWITCH)
              .field("speculate")
              .method("speculate")
              .resuming(FIXED)
              .help(
                  "When workers are idle near the end of the Job, start a second attempt at the longest-running items. The attempt that finishes first gives the result, and the other is killed. Use this only if an item can safely run twice at once. Requires --max-attempts of 2 or more."));

  public static final Setting<Integer> CHUNK =
      declare(
          forLedger("--chunk", SettingType.INT)
              .method("chunk")
              .resuming(FIXED)
              .require(
                  items -> items >= 0 && items <= Chunk.SIZE && items % Byte.SIZE == 0,
                  "must be a multiple of 8 up to 512, or 0 for none.")
              .help(
                  "Maximum number of items that share one queue message, called a chunk. N is a multiple of 8 up to 512, or 0 for no chunks. Workers split a chunk if its items take more than about 100 ms each. A Job has no chunks if you use --rate, --speculate, --longest-first or --largest-first, or if a resource option such as --item-cpus has a placeholder. Default: 512. However, the default is 32 if gleaner run starts a command for each item, or if the Job is filled by Gleaner's compose file or Kubernetes manifests."));

  public static final Setting<String> LONGEST_FIRST =
      declare(
          forLedger("--longest-first", SettingType.TEXT)
              .label("WEIGHT")
              .field("longestFirst")
              .method("longestFirst")
              .resuming(FIXED)
              .section(Setting.Section.ITEMS)
              .help(
                  "Start the items in descending order of WEIGHT. WEIGHT is a placeholder, such as '{size}' for a column named size. Its value must be a number, a size or a duration. The whole list is read first. Item numbers and --keep-order still use the order of the input."));

  public static final Setting<String> LARGEST_FIRST =
      declare(
          forLedger("--largest-first", SettingType.TEXT)
              .label("FILE")
              .field("largestFirst")
              .method("largestFirst")
              .resuming(FIXED)
              .section(Setting.Section.ITEMS)
              .help(
                  "Like --longest-first, but sort by the size of each item's file or folder. FILE has placeholders, and is usually '{}'."));

  private JobSettings() {}

  /** Returns all settings, in the order of their declarations. */
  public static List<Setting<?>> all() {
    return List.copyOf(ALL);
  }

  private static <T> Setting<T> declare(Setting<T> setting) {
    ALL.add(setting);
    return setting;
  }

  private static <T extends Comparable<T>> Predicate<T> atLeast(T minimum) {
    return value -> value.compareTo(minimum) >= 0;
  }

  private static boolean isMemory(long bytes) {
    return bytes == 0 || bytes >= MemorySize.MIB;
  }

  /** An amount of 0 means that the user has not stated one. */
  private static boolean isAmount(double amount) {
    return amount == 0 || (amount >= 1.0 / ItemResources.PARTS && amount <= 10_000);
  }
}
