package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.JsonPathTemplate;
import io.gleaner.coordinator.applied.client.NamespaceRules;
import io.gleaner.coordinator.applied.display.Table;
import io.gleaner.coordinator.applied.display.Tables;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.ControlPlane;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    description = {
      "List applied objects or their workers.",
      "The types are jobs, cronjobs, workqueuejobs, workers (pods), configmaps, secrets and all."
    },
    footer = {
      "  gleaner get jobs -w",
      "  gleaner get cronjob hello -o yaml",
      "  gleaner get workers -o name",
      "  gleaner get workers --on kubernetes -n batch"
    })
public final class GetCommand extends CommonOptions implements Runnable {
  private static final Duration LOOK = Duration.ofSeconds(5);

  @Parameters(paramLabel = "TYPE [NAME...]", arity = "0..*", description = "What to list.")
  private final List<String> words = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: wide, json, yaml, name or jsonpath=TEMPLATE. Default: a table.")
  private String format = "";

  @Option(
      names = {"-w", "--watch"},
      description = "Keep printing changes until interrupted.")
  private boolean watch;

  @Option(
      names = "--ignore-not-found",
      description = "Print nothing and exit 0 if an object does not exist.")
  private boolean ignoreNotFound;

  @Option(names = "--no-headers", description = "Omit the table's header line.")
  private boolean noHeaders;

  @Option(
      names = "--sort-by",
      paramLabel = "JSONPATH",
      description = "Sort by a field, such as .metadata.creationTimestamp.")
  private @Nullable String sortBy;

  @Mixin private final ManifestFiles files = new ManifestFiles();
  @Mixin private final SelectorOption selector = new SelectorOption();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Override
  public void run() {
    require(
        files.names.isEmpty() || (words.isEmpty() && !selector.isGiven()),
        "-f FILE takes no type, name or selector.");
    List<Manifest> manifests = files.read(context, false);
    ObjectSelection selection = selection(manifests);
    cluster
        .connector(context)
        .ifPresentOrElse(it -> listPods(selection, it), () -> list(selection, manifests));
  }

  private void listPods(ObjectSelection selection, Supplier<Cluster> connector) {
    require(
        selection.wanted().keySet().equals(Set.of(Kind.WORKER))
            && words.size() == 1
            && !watch
            && !selector.isGiven()
            && sortBy == null
            && List.of("", "wide", "name").contains(format),
        "Of a cluster, get lists workers, as a table or by name; kubectl shows the rest.");
    try (Cluster there = connector.get()) {
      print(Map.of(Kind.WORKER, Tables.clusterWorkers(there.workers(), Instant.now())));
    }
  }

  private void list(ObjectSelection given, List<Manifest> manifests) {
    Optional<DocumentFormat> document = DocumentFormat.parse(format);
    require(
        document.isPresent() || List.of("", "wide", "name").contains(format),
        "'%s' is not wide, json, yaml, name or jsonpath=TEMPLATE.".formatted(format));
    require(
        !watch || (given.wanted().size() == 1 && List.of("", "wide").contains(format)),
        "-w shows one type, as a table.");
    try (ControlPlane open = controlPlane()) {
      long version = open.objects().awaitChange(0, Duration.ZERO);
      ObjectSelection selection =
          manifests.isEmpty()
              ? given
              : given.narrowedTo(NamespaceRules.keys(manifests, open.objects(), ignoreNotFound));
      List<ListedObjects> there =
          selection.read(open, ignoreNotFound).stream().map(this::sorted).toList();
      if (document.isPresent()) {
        List<ObjectNode> objects =
            there.stream().flatMap(listed -> listed.json().stream()).toList();
        if (!objects.isEmpty() || !ignoreNotFound) {
          context.print(document.get().text(objects, selection.single()));
        }
        return;
      }
      Map<Kind, Table> tables = new LinkedHashMap<>();
      there.forEach(listed -> tables.put(listed.type(), listed.table(Instant.now())));
      print(tables);
      if (watch && !there.isEmpty()) {
        follow(open, selection, there.get(0), version);
      }
    }
  }

  private ObjectSelection selection(List<Manifest> manifests) {
    if (files.names.isEmpty()) {
      require(!words.isEmpty(), "Give a TYPE, such as jobs, pods or all, or -f FILE.");
      return ObjectSelection.parse(words, selector.parse());
    }
    return ObjectSelection.of(manifests.stream().map(Manifest::key).toList());
  }

  private ListedObjects sorted(ListedObjects listed) {
    return sortBy == null ? listed : listed.sortedBy(JsonPathTemplate.parseExpression(sortBy));
  }

  private void print(Map<Kind, Table> tables) {
    if (!ignoreNotFound && tables.values().stream().allMatch(table -> table.rows().isEmpty())) {
      context.err().println("No resources found");
    }
    String gap = "";
    for (Kind kind : tables.keySet()) {
      Table table = tables.get(kind);
      if (format.equals("name")) {
        table.rows().forEach(row -> context.println(new ObjectKey(kind, row.get(0)).toString()));
      } else if (!table.rows().isEmpty()) {
        String prefix = tables.size() > 1 ? new ObjectKey(kind, "").toString() : "";
        context.print(gap + table.text(!noHeaders, format.equals("wide"), prefix));
        gap = "\n";
      }
    }
  }

  private void follow(
      ControlPlane open, ObjectSelection selection, ListedObjects first, long from) {
    boolean wide = format.equals("wide");
    ListedObjects before = first;
    Table shown = before.table(Instant.now());
    long version = from;
    boolean read = true;
    while (read && !Thread.currentThread().isInterrupted()) {
      version = open.objects().awaitChange(version, LOOK);
      ListedObjects now = selection.readIfThere(open, first.type());
      Table changed = now.eventsSince(before).table(Instant.now());
      if (!changed.rows().isEmpty()) {
        boolean headers = shown.rows().isEmpty();
        read =
            context.print(
                headers ? changed.text(!noHeaders, wide, "") : changed.textAfter(shown, wide));
        shown = headers ? changed : shown;
      }
      before = now;
    }
  }
}
