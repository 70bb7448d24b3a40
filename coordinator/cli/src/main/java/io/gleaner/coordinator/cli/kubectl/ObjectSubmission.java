package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.client.Applier;
import io.gleaner.coordinator.applied.client.Applier.Outcome;
import io.gleaner.coordinator.applied.client.WaitCondition.Existence;
import io.gleaner.coordinator.applied.container.ContainerEnvironment;
import io.gleaner.coordinator.applied.display.ObjectJson;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.applied.objects.Namespace;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.process.MountNamespace;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What {@code apply} and {@code create} share: their dry run, their output, and the storing. */
final class ObjectSubmission {
  /** Scripts delete an object and apply it again at once, so a pending deletion is waited for. */
  private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(1);

  /** The values of {@code --dry-run}. TRUE, the bare flag, uses a coordinator if there is one. */
  private enum DryRun {
    NONE,
    CLIENT,
    SERVER,
    TRUE,
    FALSE
  }

  @Option(
      names = "--dry-run",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "client|server",
      description =
          "Check the objects and change nothing. --dry-run=server also compares them with the stored objects, and --dry-run=client does not. Plain --dry-run compares them only if a coordinator is available.")
  private DryRun dryRun = DryRun.NONE;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Print the objects in this format: name, json, yaml or jsonpath=TEMPLATE.")
  private String format = "";

  boolean isDryRun() {
    return dryRun != DryRun.NONE && dryRun != DryRun.FALSE;
  }

  boolean isClientDryRun() {
    return dryRun == DryRun.CLIENT;
  }

  boolean hasFormat() {
    return !format.isEmpty();
  }

  void apply(List<Manifest> manifests, CommonOptions options) {
    submit(manifests, options, applier -> applier.apply(manifests, isDryRun(), Instant.now()));
  }

  void create(List<Manifest> manifests, CommonOptions options) {
    submit(manifests, options, applier -> applier.create(manifests, isDryRun(), Instant.now()));
  }

  void createFromCronJob(String cronJob, String name, CommonOptions options) {
    Consumer<List<Outcome>> printer = printer(options.context);
    try (ControlPlane plane = options.controlPlane()) {
      awaitDeletion(plane, new ObjectKey(Kind.JOB, name), options.context);
      Applier applier = new Applier(plane.objects(), ControlPlane.items(options.context.env()));
      printer.accept(List.of(applier.createFrom(cronJob, name, isDryRun(), Instant.now())));
    }
  }

  private void submit(
      List<Manifest> manifests, CommonOptions options, Function<Applier, List<Outcome>> change) {
    CliContext context = options.context;
    Consumer<List<Outcome>> printer = printer(context);
    AppliedItems items = new AppliedItems(ControlPlane.items(context.env()).folder(), context);
    try (ControlPlane plane = connect(options)) {
      if (plane == null) {
        printer.accept(Applier.checkOffline(manifests, items, Instant.now()));
        return;
      }
      manifests.forEach(manifest -> awaitDeletion(plane, manifest.key(), context));
      List<Outcome> outcomes = change.apply(new Applier(plane.objects(), items));
      printer.accept(outcomes);
      outcomes.forEach(outcome -> outcome.warning().ifPresent(text -> warn(context, text)));
      warnOfMissingObjects(manifests, plane, context);
      warnOfMissingMounts(manifests, context);
    }
  }

  /** Returns null for a dry run that goes without a coordinator. */
  private @Nullable ControlPlane connect(CommonOptions options) {
    if (dryRun == DryRun.CLIENT || (dryRun == DryRun.TRUE && !options.hasControlPlane())) {
      return null;
    }
    try {
      return options.controlPlane();
    } catch (GleanerException e) {
      if (dryRun != DryRun.TRUE || e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      options
          .context
          .err()
          .println(
              "Warning: the servers cannot be reached, so the objects are not compared with stored ones.");
      return null;
    }
  }

  private void awaitDeletion(ControlPlane plane, ObjectKey key, CliContext context) {
    if (!isDryRun() && plane.objects().get(key).map(StoredObject::deletion).isPresent()) {
      context.say("waiting until the coordinator has deleted the earlier " + key + ".");
      new ObjectWaiter(plane, new Existence(false), DELETION_TIMEOUT)
          .awaitAll(List.of(key), gone -> {});
    }
  }

  private static void warnOfMissingObjects(
      List<Manifest> manifests, ControlPlane plane, CliContext context) {
    Map<ObjectKey, Namespace> given = new HashMap<>();
    manifests.forEach(manifest -> given.put(manifest.key(), manifest.namespace()));
    for (Manifest manifest : manifests) {
      for (ObjectKey needed : ContainerEnvironment.requiredObjects(manifest.container())) {
        Optional<Namespace> found =
            plane
                .objects()
                .get(needed)
                .map(StoredObject::namespace)
                .or(() -> Optional.ofNullable(given.get(needed)));
        if (found.isEmpty() || found.get().differsFrom(manifest.namespace())) {
          String problem =
              found.map(it -> "exists only in namespace " + it).orElse("does not exist");
          warn(
              context,
              "%s needs %s, which %s. Its workers will wait for it."
                  .formatted(manifest.key(), needed, problem));
        }
      }
    }
  }

  /** The coordinator warns too, because it may run on another machine. */
  private static void warnOfMissingMounts(List<Manifest> manifests, CliContext context) {
    for (Manifest manifest : manifests) {
      List<Mount> mounts = Mount.allOf(manifest.pod());
      if (mounts.stream().anyMatch(Mount::needsIsolation)
          && MountNamespace.find(context.env()).isEmpty()) {
        warn(context, manifest.key() + ": " + MountNamespace.warningWithout(mounts));
      }
    }
  }

  private static void warn(CliContext context, String sentence) {
    context.err().println("Warning: " + sentence);
  }

  /** Refuses a wrong {@code -o} before anything is changed. */
  private Consumer<List<Outcome>> printer(CliContext context) {
    Optional<DocumentFormat> document = DocumentFormat.parse(format);
    if (document.isPresent()) {
      return outcomes ->
          context.print(document.get().text(outcomes.stream().map(this::json).toList(), true));
    }
    CommonOptions.require(
        format.isEmpty() || format.equals("name"),
        "'%s' is not name, json, yaml or jsonpath=TEMPLATE.".formatted(format));
    return outcomes -> outcomes.forEach(outcome -> context.println(line(outcome)));
  }

  private String line(Outcome outcome) {
    String action = " " + outcome.action() + (isDryRun() ? " (dry run)" : "");
    return outcome.object().key() + (hasFormat() ? "" : action);
  }

  /** A dry run prints a manifest that can be applied, without what the store would add to it. */
  private ObjectNode json(Outcome outcome) {
    if (!isDryRun()) {
      return ObjectJson.of(outcome.object());
    }
    ObjectNode manifest = outcome.object().manifest().deepCopy();
    ObjectNode annotations = manifest.withObject("/metadata/annotations");
    annotations.remove(Applier.LAST_APPLIED);
    if (annotations.isEmpty()) {
      manifest.withObjectProperty("metadata").remove("annotations");
    }
    return manifest;
  }
}
