package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.LabelSelector;
import io.gleaner.coordinator.applied.client.ObjectEditor;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.display.Table;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.manage.AttachedOverview;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.watch.page.FailureIndex;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.page.PageSource;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Supplies the coordinator's web page with all applied objects. */
record ObjectsPage(
    ControlPlane objects, Endpoints servers, CliContext context, Map<String, AttachedOverview> open)
    implements PageSource, AutoCloseable {
  @Override
  public Sight look(String at) {
    if (at.isEmpty()) {
      return everything();
    }
    StoredObject object = objects.object(key(at));
    if (object.key().kind() == Kind.WORK_QUEUE_JOB && object.status().has("items")) {
      return new OfJob(reader(object).share(false), actions(object), false);
    }
    return new InWords(object.name(), status(object), objects.describe(object), actions(object));
  }

  private Listing everything() {
    ObjectSelection all = ObjectSelection.parse(List.of("all"), LabelSelector.EVERYTHING);
    List<Section> sections = new ArrayList<>();
    for (Kind kind : List.of(Kind.WORK_QUEUE_JOB, Kind.JOB, Kind.CRON_JOB)) {
      Table table = all.readIfThere(objects, kind).table(Instant.now());
      int columns = table.headers().size() - table.wide();
      List<Row> rows = new ArrayList<>();
      for (List<String> cells : table.rows()) {
        String name = cells.get(0);
        rows.add(new Row(name, new ObjectKey(kind, name).toString(), cells.subList(1, columns)));
      }
      if (!rows.isEmpty()) {
        sections.add(new Section(kind.text() + "s", table.headers().subList(1, columns), rows));
      }
    }
    return new Listing(
        "Jobs and CronJobs", sections, "Nothing was applied yet: gleaner apply -f FILE.");
  }

  private String status(StoredObject object) {
    Table table = ListedObjects.of(object.key().kind(), List.of(object)).table(Instant.now());
    int column = table.headers().indexOf("STATUS");
    return column < 0 ? "" : table.rows().get(0).get(column);
  }

  private static List<String> actions(StoredObject object) {
    List<String> actions = new ArrayList<>();
    if (object.status().path("items").path("failed").asLong() > 0) {
      actions.add("retry");
    }
    if (object.end().isEmpty()) {
      boolean suspended = object.spec().path("suspend").asBoolean();
      if (object.key().kind() == Kind.WORK_QUEUE_JOB && object.status().has("items")) {
        boolean draining =
            suspended
                && object.finishesRunningItems()
                && !object.status().at("/items/suspended").asBoolean();
        actions.addAll(PageSource.suspensionActions(suspended, draining));
      } else {
        actions.add(suspended ? "resume" : "suspend");
      }
      if (object.key().kind() != Kind.CRON_JOB) {
        actions.add("scale");
      }
    }
    actions.add("delete");
    return actions;
  }

  @Override
  public List<String> log(String at, long item) {
    return reader(objects.object(key(at))).log(item);
  }

  @Override
  public FailureIndex.Page failures(String at, FailureIndex.Choice choice, int from, int size) {
    return reader(objects.object(key(at))).failures().page(choice, from, size);
  }

  @Override
  public String retry(String at, FailureIndex.Choice choice) {
    ObjectKey key = key(at);
    return reader(objects.object(key))
        .failures()
        .retry(
            choice,
            indexes -> {
              objects.editor().retry(key, indexes);
              return "";
            });
  }

  @Override
  public String act(String at, String action, int count) {
    ObjectKey key = key(at);
    ObjectEditor editor = objects.editor();
    switch (action) {
      case "suspend" -> editor.suspend(key, true);
      case "finish" -> editor.drain(key);
      case "resume" -> editor.suspend(key, false);
      case "delete" -> editor.delete(key, StoredObject.Deletion.Policy.BACKGROUND, Instant.now());
      case "scale" -> {
        CommonOptions.require(count >= 0, "How many workers? 0 or more.");
        editor.scale(key, count);
      }
      case "retry" -> editor.retry(key, List.of());
      default -> throw GleanerException.configuration("Nothing here can " + action + ".");
    }
    return "";
  }

  private static ObjectKey key(String at) {
    return ObjectNames.applied(List.of(at)).get(0);
  }

  private synchronized OverviewReader reader(StoredObject object) {
    open.values().removeIf(AttachedOverview::closeIfLeft);
    JobName job = new JobName(object.name());
    JobServers own = new JobServers(job, servers, null, () -> {}, context);
    return open.computeIfAbsent(
            object.uid(), uid -> new AttachedOverview(own, "page", Notices.NONE))
        .reader();
  }

  @Override
  public synchronized void close() {
    open.values().forEach(AttachedOverview::close);
    open.clear();
  }
}
