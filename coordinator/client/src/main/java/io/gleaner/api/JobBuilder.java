package io.gleaner.api;

import static io.gleaner.coordinator.spi.Checked.require;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.spi.JobHandle;
import io.gleaner.coordinator.spi.JobRequest;
import io.gleaner.coordinator.spi.JobRunner;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.notation.JobName;
import io.gleaner.notation.Quantities;
import io.gleaner.retry.FailureRule;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a Job, and then starts it, fills it or attaches to it. To start, a Job needs its items,
 * and either a command or a handler; everything else has a default. A builder is not thread-safe.
 */
public final class JobBuilder {

  private final @Nullable JobName name;
  private final Map<String, String> env = new HashMap<>(System.getenv());
  private @Nullable Items items;
  private @Nullable String queueName;
  private @Nullable ServerUri queueBroker;
  private @Nullable Path messageLog;
  private @Nullable Until until;
  private List<String> command = List.of();
  private @Nullable Class<? extends WorkHandler> handler;
  private @Nullable HostedHandler hosted;
  private boolean refresh;
  private boolean redoAll;
  private final Set<Long> redo = new HashSet<>();
  private boolean newCommand;
  private Settings settings = Settings.NONE;
  private OptionalInt parallelism = OptionalInt.empty();
  private @Nullable Workers place;
  private @Nullable Endpoints servers;
  private List<String> workerJavaOptions = List.of();
  private @Nullable Consumer<JobSummary> onProgress;
  private Consumer<String> onNotice = notice -> NoticeLog.log(notice, hosted != null);

  JobBuilder(@Nullable JobName name) {
    this.name = name;
  }

  /**
   * Takes the items from a collection, in its iteration order. A {@code byte[]} is used as it is,
   * and any other element as the UTF-8 of its {@code toString()}. To resume a Job, give the same
   * items in the same order.
   *
   * @param values the items, each of at most 8 MiB; they are copied now
   * @return this builder
   */
  public JobBuilder items(Collection<?> values) {
    items = Items.of(values);
    return this;
  }

  /**
   * Takes the items from a stream, which may be slow or larger than the heap. Work begins while
   * another thread still reads it. Its elements are converted like those of a collection, and the
   * Job closes it.
   *
   * @param values a finite stream of items
   * @return this builder
   */
  public JobBuilder items(Stream<?> values) {
    items = Items.of(values);
    return this;
  }

  /**
   * Takes the items from a stream that is opened when the Job is started or filled.
   *
   * @param values is called on the thread that starts or fills the Job. The stream that it returns
   *     is closed
   * @return this builder
   */
  public JobBuilder items(Supplier<? extends Stream<?>> values) {
    Objects.requireNonNull(values);
    items = Items.supplied(() -> Items.of(values.get()));
    return this;
  }

  /**
   * Takes the items from a collection of records or other objects, each of which Jackson writes as
   * JSON. Values of {@code java.time} need no module, and keep their offset and zone.
   *
   * @param values the items
   * @return this builder
   */
  public JobBuilder jsonItems(Collection<?> values) {
    items = Items.ofJson(values, Json.FOR_LISTS);
    return this;
  }

  /**
   * Works like {@link #jsonItems(Collection)} for a stream, which is read as {@link #items(Stream)}
   * reads it.
   *
   * @param values a finite stream of items
   * @return this builder
   */
  public JobBuilder jsonItems(Stream<?> values) {
    items = Items.ofJson(values, Json.FOR_LISTS);
    return this;
  }

  /**
   * Works like {@link #items(Supplier)}, and converts each value to JSON.
   *
   * @param values supplies a stream of records, or of other objects that Jackson can write
   * @return this builder
   */
  public JobBuilder jsonItems(Supplier<? extends Stream<?>> values) {
    Objects.requireNonNull(values);
    items = Items.supplied(() -> Items.ofJson(values.get(), Json.FOR_LISTS));
    return this;
  }

  /**
   * Takes each line of a file as an item. As on the command line, a byte order mark and carriage
   * returns are removed.
   *
   * @param file a file that does not change until the Job has ended
   * @return this builder
   */
  public JobBuilder itemsFromLines(Path file) {
    items = Items.of(file, ItemFormat.LINES);
    return this;
  }

  /**
   * Takes each row of a CSV file as an item. The first row names the columns, and the command
   * refers to them as in <code>{name}</code>.
   *
   * @param file a file that does not change until the Job has ended
   * @return this builder
   */
  public JobBuilder itemsFromCsv(Path file) {
    items = Items.of(file, ItemFormat.CSV);
    return this;
  }

  /**
   * Takes the items from a RabbitMQ queue to which any program may publish, one per message, like
   * {@code --from-queue}. The Job needs a name. By default it takes the messages that are waiting,
   * and once it has ended, it takes further ones only with {@link #refresh}.
   *
   * <p>A body that is one line of text loses its final newline. A body above 8 MiB is saved beside
   * the {@linkplain #messageLog log} instead of running, and the Job then ends with a {@link
   * JobException} until that file is removed.
   */
  public JobBuilder itemsFromQueue(String queueName) {
    this.queueName = Objects.requireNonNull(queueName);
    return this;
  }

  /**
   * Sets the broker and virtual host of {@link #itemsFromQueue}. The default is the URI in {@code
   * GLEANER_FROM_BROKER}, or else the Job's own broker.
   */
  public JobBuilder fromBroker(URI broker) {
    queueBroker = Checked.argument(() -> Endpoints.sourceBroker(broker));
    return this;
  }

  /**
   * Sets the file that keeps the messages of {@link #itemsFromQueue}, which is their only copy once
   * they are taken. The default is {@code NAME.messages.jsonl} in the working folder.
   */
  public JobBuilder messageLog(Path file) {
    messageLog = Objects.requireNonNull(file);
    return this;
  }

  /** Makes {@link #itemsFromQueue} take messages until one has the header {@code gleaner-end}. */
  public JobBuilder untilEndMessage() {
    until = new Until.EndMessage();
    return this;
  }

  /** Makes {@link #itemsFromQueue} take messages until none has come for this long. */
  public JobBuilder untilSilence(Duration duration) {
    until = Checked.argument(() -> new Until.Silence(duration));
    return this;
  }

  /**
   * Treats each item as a JSON array or object of columns, so that <code>{1}</code> is the first
   * column and <code>{name}</code> the column with that name. The rows of {@link #itemsFromCsv}
   * always have columns, and so do JSON objects if the command names a field and does not take the
   * whole item.
   *
   * @return this builder
   */
  public JobBuilder columns() {
    return set(JobSettings.COLUMNS, true);
  }

  /**
   * Starts the items in descending order of a weight, so that no long item runs alone at the end.
   * All items are read before the first one starts. Their indexes and {@link Job#resultsInOrder}
   * still follow the input.
   *
   * @param weight a placeholder, such as <code>{size}</code>, that gives each item a number, a size
   *     or a duration
   * @return this builder
   */
  public JobBuilder longestFirst(String weight) {
    return set(JobSettings.LONGEST_FIRST, weight);
  }

  /**
   * Works like {@link #longestFirst}, with the size of each item's file or folder as its weight.
   *
   * @param path a path on this machine with placeholders, usually <code>{}</code>
   * @return this builder
   */
  public JobBuilder largestFirst(String path) {
    return set(JobSettings.LARGEST_FIRST, path);
  }

  /**
   * Runs a program for each item, by default without a shell and in this JVM's working directory.
   * The placeholders are those of {@code gleaner run}, such as <code>{}</code> for the item.
   * Without one, the item is the last argument.
   *
   * @param words the program and its arguments
   * @return this builder
   */
  public JobBuilder command(String... words) {
    command = List.of(words);
    return this;
  }

  /**
   * Runs the {@link #command} in a shell, so that it can use pipes and redirections. Its words are
   * joined by spaces, and the values of placeholders are quoted.
   *
   * @return this builder
   */
  public JobBuilder shell() {
    return set(JobSettings.SHELL, true);
  }

  /**
   * Chooses another placeholder for the item, for a command in which <code>{}</code> means
   * something else.
   *
   * @param text a text that is not empty, such as {@code ITEM}
   * @return this builder
   */
  public JobBuilder itemPlaceholder(String text) {
    return set(JobSettings.REPLACE, text);
  }

  /**
   * Runs the command in another folder, which is created if needed. It cannot be combined with
   * {@link #output}.
   *
   * @param folder a path that may contain placeholders, such as <code>work/{#}</code>
   * @return this builder
   */
  public JobBuilder workdir(String folder) {
    return set(JobSettings.WORKDIR, folder);
  }

  /**
   * Calls a Python function for each item, in one long-lived process per slot. What it returns is
   * the item's output. The {@link #command} then names only the interpreter, and is {@code python3}
   * by default.
   *
   * @param function {@code MODULE:FUNCTION} or {@code FILE.py:FUNCTION}
   * @return this builder
   */
  public JobBuilder python(String function) {
    return set(JobSettings.PYTHON, function);
  }

  /**
   * Writes each item to the command's standard input instead of appending it to the arguments.
   *
   * @return this builder
   */
  public JobBuilder itemsOnStandardInput() {
    return set(JobSettings.STDIN, true);
  }

  /**
   * Copies a file or a folder, such as a script, to each worker on another machine that does not
   * already see it. It can be called several times.
   *
   * @param path a path; if it is relative, the copy has the same name
   * @return this builder
   */
  public JobBuilder send(Path path) {
    return add(JobSettings.SEND, path.toString());
  }

  /**
   * Copies each item's input file or folder to the worker that runs the item, unless the worker
   * sees it already. It can be called several times.
   *
   * @param path a path with placeholders, usually <code>{}</code>
   * @return this builder
   */
  public JobBuilder sendInput(String path) {
    return add(JobSettings.SEND_INPUT, path);
  }

  /**
   * Runs commands with a conda environment, a virtual environment or another folder, whose {@code
   * bin} leads their PATH. It is copied once to each SSH host that does not see it. A script named
   * {@code prepare} in any other folder runs once on each host. It cannot be combined with a Java
   * handler, a container or Kubernetes.
   *
   * @param folder the folder on this machine
   * @return this builder
   */
  public JobBuilder software(Path folder) {
    return set(JobSettings.SOFTWARE, folder.toString());
  }

  /**
   * Names the file that the command creates for each item. The command writes to <code>{output}
   * </code>, and the file gets its name on this machine when the item has succeeded.
   *
   * @param path a path with placeholders, such as <code>{.}.jpg</code>
   * @return this builder
   */
  public JobBuilder output(String path) {
    return set(JobSettings.OUTPUT, path);
  }

  /**
   * Declares an input file or folder of each item, and may be called several times. With {@link
   * #refresh}, an item runs again when an input has changed. Otherwise it runs only if its {@link
   * #output} is missing or older than an input.
   *
   * @param path the input file's path with placeholders, usually <code>{}</code>
   * @return this builder
   */
  public JobBuilder whenNewer(String path) {
    return add(JobSettings.WHEN_NEWER, path);
  }

  /**
   * Brings a named Job up to date. The items may differ from those of its last run. Those run that
   * are new or have failed, or whose cells, inputs or output have changed. The results cover the
   * whole list, and an index is a position in it. {@link #start} reads all items before it returns.
   *
   * @return this builder
   */
  public JobBuilder refresh() {
    refresh = true;
    return this;
  }

  /**
   * Makes {@link #refresh} run a finished item again, and may be called several times.
   *
   * @param index the item's position in the list, from 0
   * @return this builder
   */
  public JobBuilder redo(long index) {
    require(index >= 0, "The index of an item must not be negative.");
    redo.add(index + 1);
    return this;
  }

  /**
   * Makes {@link #refresh} run all finished items again. If the last run has begun that and did not
   * complete, this one continues it.
   *
   * <p>With {@link #fill}, which needs no {@code refresh()}, it starts the Job anew and saves the
   * earlier results in the state folder. If the Job is such a redo of the same items and has not
   * ended, the call continues it. Any other unfinished Job is refused while it has workers.
   *
   * @return this builder
   */
  public JobBuilder redoAll() {
    redoAll = true;
    return this;
  }

  /**
   * Keeps the results of finished items although the command, the handler's classes, the folder, a
   * script or a variable has changed. Without {@link #refresh}, also keeps them although their
   * inputs have changed or their outputs are missing. {@link #start} throws after such a change
   * unless you have chosen.
   *
   * @return this builder
   */
  public JobBuilder newCommand() {
    newCommand = true;
    return this;
  }

  /**
   * Calls Java code for each item. It runs in worker JVMs that have this program's class path, so a
   * crash cannot harm the caller, and static fields are not shared with it.
   *
   * @param type a public class with a public constructor without parameters
   * @return this builder
   */
  public JobBuilder handler(Class<? extends WorkHandler> type) {
    this.handler = Objects.requireNonNull(type);
    this.hosted = null;
    return this;
  }

  /**
   * Calls an object of this program for each item, such as a lambda or a bean, on threads of this
   * JVM. Gleaner never closes it. A thread that ignores its interrupt cannot be killed: it keeps
   * its slot and its lease, and {@link Job#close} throws. To get a process that can be killed, use
   * {@link #handler(Class)}.
   *
   * @param instance a thread-safe handler
   * @return this builder
   */
  public JobBuilder handler(WorkHandler instance) {
    return host(HandlerObjects.STANDARD.of(instance));
  }

  /**
   * Works like {@link #handler(WorkHandler)}, for items and results that are JSON.
   *
   * @param <T> the type of the items
   * @param type the class of the items, such as a record
   * @param function gets each parsed item
   * @return this builder
   */
  public <T> JobBuilder jsonHandler(Class<T> type, JsonHandler<? super T> function) {
    return host(HandlerObjects.STANDARD.ofJson(type, function));
  }

  private JobBuilder host(HostedHandler instance) {
    this.hosted = instance;
    this.handler = null;
    return this;
  }

  /**
   * Sets how many items run at once. The default is the number of processors, or as many items as
   * {@link #itemCpus}, {@link #itemMemory} and {@link #itemGpus} let fit. With a handler class or
   * {@link #speculate}, or with a command and {@link #concurrency}, this is the number of workers.
   *
   * @param count from 1 to 10,000
   * @return this builder
   */
  public JobBuilder parallelism(int count) {
    parallelism = OptionalInt.of(count);
    return this;
  }

  /**
   * Runs the workers on other machines instead of this one.
   *
   * @param workers where they run
   * @return this builder
   */
  public JobBuilder on(Workers workers) {
    this.place = Objects.requireNonNull(workers);
    return this;
  }

  /**
   * Sets how many items each worker JVM runs at once. The default for a handler class is 1; with
   * more, the handler must be thread-safe. For a handler object, this replaces {@link
   * #parallelism}.
   *
   * @param count from 1 to 1,000
   * @return this builder
   */
  public JobBuilder concurrency(int count) {
    return set(JobSettings.CONCURRENCY, count);
  }

  /**
   * Limits how often attempts start, and spaces them evenly across all workers. By default there is
   * no limit.
   *
   * @param rate a number per second, minute or hour, such as {@code 5/s}, {@code 100/m} or {@code
   *     1000/h}
   * @return this builder
   * @throws IllegalArgumentException if the text is not a rate
   */
  public JobBuilder rate(String rate) {
    return set(JobSettings.RATE, Checked.argument(() -> Quantities.stepMicros(rate)));
  }

  /**
   * Lets workers that are idle near the end of the Job start a second attempt at the
   * longest-running items. The first attempt to finish counts, and the other is killed. An item
   * must be safe to run twice at once, and {@link #maxAttempts} must be at least 2.
   *
   * @return this builder
   */
  public JobBuilder speculate() {
    return set(JobSettings.SPECULATE, true);
  }

  /**
   * Limits how many short items share one message in the queue. The default is 32 if a command is
   * started for each item, and 512 otherwise.
   *
   * @param count a multiple of 8 up to 512, or 0 to give each item its own message
   * @return this builder
   */
  public JobBuilder chunk(int count) {
    return set(JobSettings.CHUNK, count);
  }

  /**
   * States how many CPUs each item uses, which decides how many items run at once. A command also
   * gets {@code OMP_NUM_THREADS} and similar variables, unless they are set already.
   *
   * @param count a number such as 4 or 0.5
   * @return this builder
   */
  public JobBuilder itemCpus(double count) {
    return set(JobSettings.ITEM_CPUS, count);
  }

  /**
   * Works like {@link #itemCpus(double)}, but each item has its own number of CPUs.
   *
   * @param placeholder names a column of a CSV file or a field of a JSON item, as in <code>
   *     {threads}</code>
   * @return this builder
   */
  public JobBuilder itemCpus(String placeholder) {
    return setPerItem(JobSettings.ITEM_CPUS, placeholder);
  }

  /**
   * States how much memory each item may use, which limits how many items run at once. A command
   * that uses more is killed, and its next attempt gets twice as much. A handler is not measured:
   * its limit is the heap that {@link #workerJavaOptions} sets.
   *
   * @param bytes at least 1 MiB
   * @return this builder
   */
  public JobBuilder itemMemory(long bytes) {
    return set(JobSettings.ITEM_MEMORY, bytes);
  }

  /**
   * Works like {@link #itemMemory(long)}, but each item has its own amount, such as 500M or 2G.
   *
   * @param placeholder names a column of a CSV file or a field of a JSON item, as in <code>{memory}
   *     </code>
   * @return this builder
   */
  public JobBuilder itemMemory(String placeholder) {
    return setPerItem(JobSettings.ITEM_MEMORY, placeholder);
  }

  /**
   * Gives each running command GPUs of its own, through {@code CUDA_VISIBLE_DEVICES}, and {@code
   * ROCR_VISIBLE_DEVICES} unless they are NVIDIA's.
   *
   * @param count a whole number, or a fraction such as 0.5 to let two commands share each GPU
   * @return this builder
   */
  public JobBuilder itemGpus(double count) {
    return set(JobSettings.ITEM_GPUS, count);
  }

  /**
   * Works like {@link #itemGpus(double)}, but each item has its own number of GPUs, which may be 0.
   *
   * @param placeholder names a column of a CSV file or a field of a JSON item, as in <code>{gpus}
   *     </code>
   * @return this builder
   */
  public JobBuilder itemGpus(String placeholder) {
    return setPerItem(JobSettings.ITEM_GPUS, placeholder);
  }

  /**
   * Gives a value to the items whose cell is empty or whose field is missing. Without one, such an
   * item is an error.
   *
   * @param need {@code cpus}, {@code memory}, {@code gpus} or {@code timeout}
   * @param value the text that stands for the cell, such as {@code 2G}
   * @return this builder
   */
  public JobBuilder itemDefault(String need, String value) {
    return add(JobSettings.ITEM_DEFAULT, need + "=" + value);
  }

  /**
   * States how many CPUs the items on one machine may reserve together. By default, each worker
   * measures its machine.
   *
   * @param count a number such as 16
   * @return this builder
   */
  public JobBuilder workerCpus(double count) {
    return set(JobSettings.WORKER_CPUS, count);
  }

  /**
   * States how much memory the items on one machine may reserve together. By default, each worker
   * measures its machine.
   *
   * @param bytes at least 1 MiB
   * @return this builder
   */
  public JobBuilder workerMemory(long bytes) {
    return set(JobSettings.WORKER_MEMORY, bytes);
  }

  /**
   * Lists the GPUs that {@link #itemGpus} hands out. The default is those in this JVM's {@code
   * CUDA_VISIBLE_DEVICES} or {@code ROCR_VISIBLE_DEVICES}, or else all that {@code nvidia-smi}
   * lists.
   *
   * @param devices the index or UUID of each device
   * @return this builder
   */
  public JobBuilder gpuDevices(String... devices) {
    return set(JobSettings.GPU_DEVICES, List.of(devices));
  }

  /**
   * Sets an environment variable for the command. The value appears on no command line, so it may
   * be a secret.
   *
   * @param variable the variable's name
   * @param value its value, which may contain the placeholders of {@link #command}
   * @return this builder
   */
  public JobBuilder env(String variable, String value) {
    require(
        !variable.contains("="),
        "env has '%s', which is not a variable's name.".formatted(variable));
    return add(JobSettings.ENV, variable + "=" + Objects.requireNonNull(value));
  }

  /**
   * Runs the command in containers, as the same user and in the same folder. Each host pulls the
   * image once. A Java handler cannot run in one, and pods use {@link KubernetesWorkers#image}.
   *
   * @param image a name such as {@code debian:13}, or the path of a {@code .sif} file
   * @return this builder
   */
  public JobBuilder container(String image) {
    return set(JobSettings.CONTAINER, image);
  }

  /**
   * Chooses the program that runs the {@link #container}. By default, each host uses one that works
   * there.
   *
   * @param engine apptainer, singularity, podman or docker
   * @return this builder
   */
  public JobBuilder containerEngine(String engine) {
    return set(JobSettings.CONTAINER_ENGINE, engine);
  }

  /**
   * Adds an argument for the engine that starts each {@link #container}.
   *
   * @param argument one argument, such as {@code --volume=/data:/data}
   * @return this builder
   */
  public JobBuilder containerArg(String argument) {
    return add(JobSettings.CONTAINER_ARG, argument);
  }

  /**
   * Sets how often an item is attempted before it counts as failed. The default is 3.
   *
   * @param count at least 1
   * @return this builder
   */
  public JobBuilder maxAttempts(int count) {
    return set(JobSettings.MAX_ATTEMPTS, count);
  }

  /**
   * Sets the delay before the second attempt at an item. It doubles for each further one, up to
   * {@link #maxRetryDelay}. The default is one second.
   *
   * @param delay zero or more
   * @return this builder
   */
  public JobBuilder retryDelay(Duration delay) {
    return set(JobSettings.RETRY_DELAY, delay);
  }

  /**
   * Limits the delay between two attempts at an item. The default is one minute, or the {@link
   * #retryDelay} if that is longer.
   *
   * @param delay at least as long as the first delay
   * @return this builder
   */
  public JobBuilder maxRetryDelay(Duration delay) {
    return set(JobSettings.MAX_RETRY_DELAY, delay);
  }

  /**
   * Adds a rule for what an exit code means. It can be called several times, and the first rule
   * that matches applies. The actions are:
   *
   * <ul>
   *   <li>{@code Count}: retry the item. This is the default.
   *   <li>{@code FailIndex}: fail the item without retrying it.
   *   <li>{@code Ignore}: retry the item without counting the attempt.
   *   <li>{@code Wait:30s}: like {@code Ignore}, and start no items for that duration. An item that
   *       keeps asking while others succeed waits by itself.
   *   <li>{@code FailJob}: fail the whole Job.
   *   <li>{@code Succeed}: count the item as done, if it is a command that has exited by itself.
   * </ul>
   *
   * @param rule exit codes and an action, such as {@code 2,64-78=FailIndex}, or {@code
   *     !1,2=FailJob} for all codes except 1 and 2
   * @return this builder
   * @throws IllegalArgumentException if the text is not a rule
   */
  public JobBuilder onExit(String rule) {
    return add(JobSettings.ON_EXIT, Checked.argument(() -> FailureRule.parse(rule)));
  }

  /**
   * Fails an attempt that runs for longer than this. By default there is no limit.
   *
   * @param timeout more than zero
   * @return this builder
   */
  public JobBuilder itemTimeout(Duration timeout) {
    return set(JobSettings.ITEM_TIMEOUT, timeout);
  }

  /**
   * Works like {@link #itemTimeout(Duration)}, but each item has its own limit, such as 90s or
   * 01:30:00.
   *
   * @param placeholder names a column of a CSV file or a field of a JSON item, as in <code>{limit}
   *     </code>
   * @return this builder
   */
  public JobBuilder itemTimeout(String placeholder) {
    return setPerItem(JobSettings.ITEM_TIMEOUT, placeholder);
  }

  /**
   * Gives each item a folder that is kept until the item has succeeded. A command finds it in
   * {@code GLEANER_CHECKPOINT}, and a handler in its context. An attempt that changes the folder
   * and is then stopped by a time limit or preemption does not count, up to 100 times for each
   * item.
   *
   * @return this builder
   */
  public JobBuilder checkpoints() {
    return set(JobSettings.CHECKPOINTS, true);
  }

  /**
   * Works like {@link #checkpoints()}, but keeps the items' folders in another place than the
   * current folder.
   *
   * @param folder a folder to which the workers can write
   * @return this builder
   */
  public JobBuilder checkpoints(Path folder) {
    return checkpoints().set(JobSettings.CHECKPOINT_DIR, folder.toString());
  }

  /**
   * Warns each item before its timeout or an allocation's time limit stops it, and at once on
   * preemption. A command gets the signal, and a handler sees the warning in its context.
   *
   * @param signal the name of a signal, such as {@code USR1}
   * @param lead how long before the limit the warning comes, and how long running items get when
   *     the Job is stopped, unless {@link #drain} is set
   * @return this builder
   * @throws IllegalArgumentException if that signal cannot be a warning
   */
  public JobBuilder warnSignal(String signal, Duration lead) {
    return set(JobSettings.WARN_SIGNAL, Checked.argument(() -> WarnSignal.of(signal, lead)));
  }

  /**
   * Sets how long running items may take to finish when their worker is asked to stop, as by {@link
   * Job#close}. The default is 5 seconds, or the lead of {@link #warnSignal}.
   *
   * @param duration zero or more
   * @return this builder
   */
  public JobBuilder drain(Duration duration) {
    return set(JobSettings.DRAIN, duration);
  }

  /**
   * Sets how long a command that has to be stopped gets between SIGTERM and SIGKILL. The default is
   * 2 seconds.
   *
   * @param duration zero or more
   * @return this builder
   */
  public JobBuilder grace(Duration duration) {
    return set(JobSettings.GRACE, duration);
  }

  /**
   * Sets how long a command's background processes may run after it has exited, before they are
   * killed. The default is 10 seconds.
   *
   * @param duration zero or more
   * @return this builder
   */
  public JobBuilder linger(Duration duration) {
    return set(JobSettings.LINGER, duration);
  }

  /**
   * Fails the Job if it has not ended this long after it was first started. By default there is no
   * limit.
   *
   * @param limit more than zero
   * @return this builder
   */
  public JobBuilder deadline(Duration limit) {
    return set(JobSettings.ACTIVE_DEADLINE, limit);
  }

  /**
   * Sets how long a silent worker keeps its items before others take them over. The default is 15
   * seconds, and grows for long items. A lease that is set here grows only if {@link #maxLease} is
   * set too.
   *
   * @param duration at least 3 seconds
   * @return this builder
   */
  public JobBuilder lease(Duration duration) {
    return set(JobSettings.LEASE, duration);
  }

  /**
   * Limits how far leases grow. An item that has run for 30 seconds survives a loss of contact for
   * as long as it has run, at least 3 minutes and at most this duration. The default is one hour.
   *
   * @param duration at least as long as the {@linkplain #lease lease}
   * @return this builder
   */
  public JobBuilder maxLease(Duration duration) {
    return set(JobSettings.MAX_LEASE, duration);
  }

  /**
   * Fails the Job as soon as more than this many items have failed. By default, all items run
   * however many fail.
   *
   * @param count zero or more
   * @return this builder
   */
  public JobBuilder maxFailedItems(long count) {
    return set(JobSettings.MAX_FAILED_ITEMS, count);
  }

  /**
   * Lets the Job be complete although up to this many items have failed. The default is 0.
   *
   * @param count zero or more
   * @return this builder
   */
  public JobBuilder tolerateFailedItems(long count) {
    return set(JobSettings.TOLERATE_FAILED_ITEMS, count);
  }

  /**
   * Fails an item whose output is larger than this. By default there is no limit.
   *
   * @param bytes at least 1
   * @return this builder
   */
  public JobBuilder maxResultBytes(long bytes) {
    return set(JobSettings.MAX_RESULT, bytes);
  }

  /**
   * Makes workers stop taking items while this much output waits to be collected. The default is 64
   * MiB.
   *
   * @param bytes at least 1
   * @return this builder
   */
  public JobBuilder maxWaitingResultBytes(long bytes) {
    return set(JobSettings.MAX_WAITING_RESULTS, bytes);
  }

  /**
   * Records only which items are done, and the dead letters, like {@code --discard-results}. Use it
   * for a Job that only has side effects, which then needs no collector. {@link Job#results} is
   * empty. {@link #redoAll} needs no refresh. The choice is stored with the Job, and cannot be
   * combined with {@link #refresh}, {@link #output} or {@link #itemsFromQueue}.
   *
   * @return this builder
   */
  public JobBuilder discardResults() {
    return set(JobSettings.DISCARD_RESULTS, true);
  }

  /**
   * Uses a RabbitMQ and a Redis. The default is those that {@code GLEANER_BROKER} and {@code
   * GLEANER_LEDGER} name. Without any, the Job starts a private {@code redis-server} or {@code
   * valkey-server}, which must be on the {@code PATH}.
   *
   * @param broker a URI such as {@code amqp://user:password@host}
   * @param ledger a URI such as {@code redis://:password@host}
   * @return this builder
   * @throws IllegalArgumentException if a URI is not valid for its server
   */
  public JobBuilder servers(URI broker, URI ledger) {
    servers = Checked.argument(() -> Endpoints.of(broker.toString(), ledger.toString()));
    return this;
  }

  JobBuilder servers(Endpoints known) {
    servers = known;
    return this;
  }

  /**
   * Sets where Jobs and their results are kept, as {@code XDG_STATE_HOME} does for the command
   * line. The default is that variable, or {@code ~/.local/state}.
   *
   * @param folder a folder, in which a folder {@code gleaner} is created
   * @return this builder
   */
  public JobBuilder stateHome(Path folder) {
    env.put("XDG_STATE_HOME", folder.toAbsolutePath().toString());
    return this;
  }

  /**
   * Adds options for the worker JVMs. Each has a heap of at most 512 MiB unless these say
   * otherwise.
   *
   * @param options options such as {@code -Xmx2g} or {@code -Dkey=value}
   * @return this builder
   */
  public JobBuilder workerJavaOptions(String... options) {
    workerJavaOptions = List.of(options);
    return this;
  }

  /**
   * Reports the Job's progress several times a second, on the thread that runs the Job. The
   * listener must return quickly, and must not wait for the Job or close it. If it throws, the run
   * stops.
   *
   * @param listener receives a snapshot each time
   * @return this builder
   */
  public JobBuilder onProgress(Consumer<JobSummary> listener) {
    this.onProgress = Objects.requireNonNull(listener);
    return this;
  }

  /**
   * Receives what {@code gleaner run} would print on standard error, such as the standard error of
   * commands and outages of servers. By default this is logged at level INFO, and the failed
   * attempts of a handler object, which are also logged as warnings, at DEBUG.
   *
   * @param listener receives one line at a time, on several threads
   * @return this builder
   */
  public JobBuilder onNotice(Consumer<String> listener) {
    this.onNotice = Objects.requireNonNull(listener);
    return this;
  }

  /**
   * Starts the Job, or resumes the Job of this name, and returns while it runs.
   *
   * @return the handle, which stops the run when it is closed
   * @throws IllegalArgumentException if a setting is missing or invalid
   * @throws JobException if the servers cannot be started or reached, the Job is already running on
   *     this machine, not even one item fits on this machine, or its name belongs to a Job with
   *     another command
   */
  public Job start() {
    Items given = requireItems();
    try {
      return run("start()", runner -> runner.start(request(), given));
    } catch (RuntimeException e) {
      given.release();
      throw e;
    }
  }

  /**
   * Publishes the items and seals the Job, as {@code gleaner fill} does, for workers that are
   * started separately with {@code gleaner worker}. It returns when all items are in the queue.
   * Calling it again with the same items completes an interrupted fill, and runs no finished item
   * again.
   *
   * <p>The Job needs a name and {@link #servers}. Settings of the whole Job apply, such as {@link
   * #maxAttempts} and {@link #rate}. The command and all other settings of workers are refused,
   * because each worker has its own.
   *
   * @return a handle like that of {@link #attach}, which leaves the Job running when it is closed
   * @throws IllegalArgumentException if a setting is missing, is invalid, or applies only to {@link
   *     #start}
   * @throws JobException if the servers cannot be reached, the items cannot be read, or the name
   *     belongs to a Job with other items or settings
   */
  public Job fill() {
    require(name != null, "Workers find a filled Job by its name: use Gleaner.job(name).");
    Items given = requireItems();
    try {
      JobRequest request = request();
      checkForFill();
      return run("fill()", runner -> runner.fill(request, given));
    } finally {
      given.release();
    }
  }

  /**
   * Finds the existing Job of this name, whether a Java program, {@code gleaner run} or a manifest
   * created it, and whether or not it is running. Only {@link #servers}, {@link #stateHome} and
   * {@link #onNotice} apply.
   *
   * @return a handle that starts no workers, and leaves the Job running when it is closed
   * @throws IllegalArgumentException if this builder has no name
   * @throws JobException if there is no such Job
   */
  public Job attach() {
    return attach("attach()");
  }

  /** Attaches to the Job. If gleaner-api is missing, the error begins with {@code need}. */
  Job attach(String need) {
    require(name != null, "Only a Job with a name can be attached to: use Gleaner.job(name).");
    return run(need, runner -> runner.attach(request(null)));
  }

  private static Job run(String need, Function<JobRunner, JobHandle> action) {
    return new RunnerJob(JobException.translating(() -> action.apply(JobRunner.find(need))));
  }

  JobRequest request() {
    if (queueName == null) {
      require(
          queueBroker == null && messageLog == null && until == null,
          "fromBroker, messageLog, untilEndMessage and untilSilence work only with itemsFromQueue.");
      return request(null);
    }
    require(
        !settings.get(JobSettings.DISCARD_RESULTS),
        "itemsFromQueue() needs the results to know which messages have run: leave discardResults() out.");
    require(
        name != null,
        "itemsFromQueue needs a name for the Job and its log: use Gleaner.job(name).");
    return request(new JobRequest.SourceQueue(queueName, queueBroker, messageLog, until));
  }

  private JobRequest request(JobRequest.@Nullable SourceQueue queue) {
    Consumer<JobSummary> listener = onProgress;
    return new JobRequest(
        name,
        Map.copyOf(env),
        queue,
        command,
        handler,
        hosted,
        refresh,
        redoAll,
        Set.copyOf(redo),
        newCommand,
        settings,
        parallelism,
        place == null ? null : place.place(),
        servers,
        workerJavaOptions,
        listener == null ? job -> {} : job -> listener.accept(new JobSummary(job)),
        onNotice);
  }

  /** Returns the given items. A Job that takes messages has none in advance. */
  Items requireItems() {
    return givenItems().produced();
  }

  private Items givenItems() {
    if (queueName != null) {
      require(items == null, "The items come from itemsFromQueue or from a list, not from both.");
      return Items.of(List.of());
    }
    require(items != null, "The Job has no items: call items, itemsFromLines or itemsFromCsv.");
    return Objects.requireNonNull(items);
  }

  private void checkForFill() {
    List<String> forWorkers = callsForWorkers();
    require(
        forWorkers.isEmpty(),
        "fill() starts no workers, so it cannot apply %s. Configure the workers where you run gleaner worker, or call start() instead."
            .formatted(String.join(", ", forWorkers)));
    require(
        (!refresh || queueName != null) && redo.isEmpty(),
        "refresh() and redo() must know the command, and fill() does not. For a new list, use redoAll(), another name or gleaner fill --update.");
    require(
        !(newCommand && redoAll),
        "newCommand() keeps the finished items, and redoAll() runs them again: leave one out.");
    require(
        onProgress == null,
        "fill() does not follow the Job, so it cannot apply onProgress(): call summary() on the Job that it returns.");
    SettingsCheck.run(
        settings,
        List.of(),
        Naming.METHOD,
        (method, problem) -> require(false, method + " " + problem));
  }

  /** Names the methods that were called and that only concern workers. */
  private List<String> callsForWorkers() {
    Stream<String> own =
        Stream.of(
                Map.entry("command()", !command.isEmpty()),
                Map.entry("handler()", handler != null || hosted != null),
                Map.entry("parallelism()", parallelism.isPresent()),
                Map.entry("on()", place != null),
                Map.entry("workerJavaOptions()", !workerJavaOptions.isEmpty()))
            .filter(Map.Entry::getValue)
            .map(Map.Entry::getKey);
    // Workers learn from the ledger whether the items have columns.
    Settings given = settings.appliedBy(Setting.Applier.WORKERS).without(JobSettings.COLUMNS);
    Stream<String> declared =
        JobSettings.all().stream()
            .filter(given::has)
            .map(setting -> "%s() (%s)".formatted(Naming.METHOD.of(setting), setting.flag()));
    return Stream.concat(own, declared).toList();
  }

  private <T> JobBuilder set(Setting<T> setting, T value) {
    settings = settings.with(setting, value);
    return this;
  }

  private JobBuilder setPerItem(Setting<?> setting, String placeholder) {
    settings = settings.withPlaceholder(setting, Objects.requireNonNull(placeholder));
    return this;
  }

  private <T> JobBuilder add(Setting<List<T>> setting, T entry) {
    List<T> entries = new ArrayList<>(settings.get(setting));
    entries.add(entry);
    return set(setting, List.copyOf(entries));
  }
}
