package io.gleaner.coordinator.runner;

import io.gleaner.command.ArrayIndexUse;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.local.LocalBackend;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.inprocess.InProcessWorker;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.UsedKeys;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.launch.ProcessBudget;
import io.gleaner.coordinator.launch.ResourceBudget;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.spi.JobRequest;
import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.JsonFields;
import io.gleaner.settings.Naming;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.Settings;
import io.gleaner.software.Software;
import io.gleaner.statefolder.StateFolder;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks a request, chooses the backend for it, and starts its Job. */
final class JobStart {
  private final JobRequest request;
  private final @Nullable JobName name;
  private final Map<String, String> env;
  private final Settings settings;
  private final @Nullable Class<? extends WorkHandler> handler;
  private final @Nullable HostedHandler hosted;
  private final @Nullable RemotePlace place;
  private final int parallelism;

  JobStart(JobRequest request) {
    this.request = request;
    this.name = request.name();
    this.env = request.env();
    this.settings = request.settings();
    this.handler = request.handler();
    this.hosted = request.hosted();
    this.place = request.place();
    this.parallelism = request.parallelism().orElse(Runtime.getRuntime().availableProcessors());
  }

  StartedJob start(Items given) {
    MessageList messages = QueueMessages.of(request);
    Redo redo = new Redo(request.redoAll(), request.redo());
    // A redo of the logged messages is a refresh that takes no new round.
    RerunOptions.Mode mode =
        request.refresh() || (messages != null && redo.all())
            ? RerunOptions.Mode.REFRESH
            : RerunOptions.Mode.REPEAT;
    JobDescription description = describe(given, messages != null, mode);
    Work work =
        new Work(
            description.handler(),
            description.command(),
            description.reading(env),
            List.of(),
            List.of());
    try {
      RerunOptions.check(
          mode,
          name != null,
          work,
          request.newCommand(),
          redo,
          settings.get(JobSettings.DISCARD_RESULTS),
          FrontEnd.JAVA);
      if (description.handler().hasSoftware()) {
        Software.check(settings.get(JobSettings.SOFTWARE));
      }
    } catch (GleanerException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    HostedHandler own = hosted == null ? null : hosted.copy();
    WorkerBackend backend = own == null ? backend(description) : hostedBackend(description, own);
    RerunOptions options =
        new RerunOptions(
            mode,
            description.ledgerSpec(InputRule.RAW, given::first),
            work,
            backend.workingFolder(),
            WorkSources.of(description, env, surroundings(backend)),
            request.newCommand(),
            redo,
            FrontEnd.JAVA);

    return StartedJob.start(
        Program.locator(request),
        name,
        description,
        given,
        messages,
        options,
        backend,
        own == null ? () -> {} : own::requireStopped,
        request.onProgress());
  }

  /** Only a named Job can be repeated, so no other pays for reading the whole class path. */
  private Surroundings surroundings(WorkerBackend backend) {
    return handler == null || name == null
        ? backend.surroundings()
        : backend
            .surroundings()
            .withJavaOptions(request.workerJavaOptions())
            .withLibraries(new WorkerJvm(handler, request.workerJavaOptions()).libraries());
  }

  private WorkerBackend hostedBackend(JobDescription description, HostedHandler own) {
    Checked.require(
        place == null && request.workerJavaOptions().isEmpty(),
        "A handler object runs in this JVM, so on() and workerJavaOptions() cannot apply. To use other JVMs, call handler() with a class.");
    boolean hasConcurrency = settings.has(JobSettings.CONCURRENCY);
    Checked.require(
        !(hasConcurrency && request.parallelism().isPresent()),
        "For a handler object, parallelism() and concurrency() mean the same: leave one out.");
    HandlerSettings handling = description.handler();
    SlotPlan wanted =
        SlotPlan.ofSlots(
            hasConcurrency ? handling.concurrency() : parallelism, handling, /* onDemand= */ false);
    SlotPlan plan =
        ResourceBudget.fit(
            wanted,
            request.parallelism().isPresent() || hasConcurrency,
            /* countsItems= */ true,
            handling,
            env,
            request.onNotice());
    return new LocalBackend(
        description,
        plan,
        JobSpec.DEFAULT_BACKOFF_LIMIT,
        job -> InProcessWorker.hosting(job, handling, own));
  }

  private WorkerBackend backend(JobDescription description) {
    WorkerJvm jvm = new WorkerJvm(handler, request.workerJavaOptions());
    boolean countsItems = handler == null && !settings.has(JobSettings.CONCURRENCY);
    if (place != null) {

      Optional<Endpoints> configured = Program.locator(request).configured();
      return new BackendRequest(
              description,
              request.parallelism(),
              !countsItems,
              jvm,
              configured,
              env,
              Notices.to(request.onNotice()))
          .backendFor(place);
    }
    SlotPlan wanted =
        countsItems
            ? SlotPlan.ofSlots(parallelism, description.handler(), /* onDemand= */ false)
            : SlotPlan.ofWorkers(parallelism, description.handler());
    ProcessBudget.requireRoom(/* inProcess= */ false);
    SlotPlan plan =
        ResourceBudget.fit(
            wanted,
            request.parallelism().isPresent(),
            countsItems,
            description.handler(),
            env,
            request.onNotice());
    if (handler == null) {
      plan = ProcessBudget.fit(plan, request.onNotice());
    }
    return new LocalBackend(description, plan, JobSpec.DEFAULT_BACKOFF_LIMIT, jvm::program);
  }

  JobDescription describe(Items items, boolean fromQueue, RerunOptions.Mode mode) {
    ItemFormat format = items.format();
    List<String> words =
        request.command().isEmpty() && settings.has(JobSettings.PYTHON)
            ? List.of(PythonHandler.DEFAULT_INTERPRETER)
            : request.command();
    Checked.require(
        handler != null || hosted != null || !words.isEmpty(),
        "The Job has nothing to run: call command or handler.");
    Checked.require(
        parallelism >= 1 && parallelism <= SlotPlan.MAX_PARALLELISM,
        "parallelism must be between 1 and %s, not %s."
            .formatted(SlotPlan.MAX_PARALLELISM, parallelism));
    Settings all = place == null ? settings : PythonHandler.sendingSource(settings);
    if (place instanceof RemotePlace.Kubernetes pods && all.has(JobSettings.CONTAINER)) {
      Checked.require(
          new KubernetesPlace(pods).runs(all.get(JobSettings.CONTAINER))
              && !all.has(JobSettings.CONTAINER_ENGINE)
              && !all.has(JobSettings.CONTAINER_ARG),
          "Pods run the image of KubernetesWorkers.image: leave out container, containerEngine and containerArg.");
      all = all.without(JobSettings.CONTAINER);
    }

    if (mode == RerunOptions.Mode.REFRESH
        || (name != null && JobFiles.wereRefreshed(StateFolder.of(name, env)))) {
      all = all.with(JobSettings.PLANNED, true);
    }
    if (format == ItemFormat.CSV) {
      all = all.with(JobSettings.COLUMNS, true);
    }
    if (handler != null) {
      all =
          all.with(JobSettings.CLASSPATH, WorkerJvm.locationOf(handler).toString())
              .with(JobSettings.HANDLER, handler.getName());
    }
    if (hosted != null) {
      all = hosted.addTo(all);
    }
    JobDescription description =
        JobDescription.of(format, words.stream().map(Bytes::utf8).toList(), all);
    Supplier<StoredInputRules> stored = () -> new StoredInputRules(Program.locator(request), name);
    description = withFields(description, items, fromQueue, stored);
    description.check(
        Naming.METHOD, (method, problem) -> Checked.require(false, method + " " + problem));
    if (handler != null) {
      WorkerJvm.requireInstantiable(handler);
    }
    if (!settings.has(JobSettings.DRAIN)) {
      description = description.with(description.handler().withAttendedDrain());
    }
    description = description.read(env);
    ArrayIndexUse index = new ArrayIndexUse(description.handler(), description.reading(env), env);
    return description.with(index.settings(() -> stored.get().areStrict())).forRun();
  }

  /** Turns on columns if the command names a field of the items, as {@link JsonFields} has it. */
  private static JobDescription withFields(
      JobDescription job, Items items, boolean fromQueue, Supplier<StoredInputRules> stored) {
    JsonFields fields = new JsonFields(job.handler(), job.command());
    if (!fields.arePossible()) {
      return job;
    }

    Optional<ItemSource> list = fromQueue ? Optional.empty() : items.preview();
    StoredInputRules rules = stored.get();
    boolean named =
        list.isEmpty()
            ? fields.areExpected()
            : items.first().isEmpty()
                ? rules.giveColumns().orElseGet(fields::areExpected)
                : UsedKeys.haveAny(fields, list.get());
    return named && rules.areStrict()
        ? job.with(fromQueue ? fields.withColumnsOfMessages() : fields.withColumns())
        : job;
  }
}
