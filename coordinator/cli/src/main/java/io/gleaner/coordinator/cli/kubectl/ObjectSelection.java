package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.LabelSelector;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.PodMetadata;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.ControlPlane;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The objects that a command line names.
 *
 * @param wanted the names for each kind; an empty list stands for all of that kind
 * @param single whether exactly one object was named, which is then not printed as a list
 */
public record ObjectSelection(
    Map<Kind, List<String>> wanted, boolean single, LabelSelector selector) {
  /** Parses {@code TYPE[,TYPE]}, {@code TYPE NAME...} or {@code TYPE/NAME...}. */
  public static ObjectSelection parse(List<String> words, LabelSelector selector) {
    if (namesTypes(words)) {
      Map<Kind, List<String>> wanted = new LinkedHashMap<>();
      ObjectNames.kinds(words.get(0)).forEach(type -> wanted.put(type, List.of()));
      return new ObjectSelection(wanted, false, selector);
    }
    CommonOptions.require(
        selector.isEmpty(), "-l takes a type and no names, as in: jobs -l app=report.");
    return of(ObjectNames.keys(words));
  }

  /** Returns whether the words are only types, without a name. */
  static boolean namesTypes(List<String> words) {
    return words.size() == 1 && !words.get(0).contains("/");
  }

  static ObjectSelection of(List<ObjectKey> keys) {
    Map<Kind, List<String>> wanted = new LinkedHashMap<>();
    for (ObjectKey key : keys) {
      wanted.computeIfAbsent(key.kind(), kind -> new ArrayList<>()).add(key.name());
    }
    return new ObjectSelection(wanted, keys.size() == 1, LabelSelector.EVERYTHING);
  }

  /** Returns a selection of only these objects, which is printed in the same form as this one. */
  ObjectSelection narrowedTo(List<ObjectKey> keys) {
    return new ObjectSelection(of(keys).wanted(), single, selector);
  }

  /** Reads the selected objects. A name that does not exist is an error unless that is ignored. */
  public List<ListedObjects> read(ControlPlane plane, boolean ignoreNotFound) {
    List<ListedObjects> all = new ArrayList<>();
    wanted.forEach((type, names) -> {
      ListedObjects listed = readIfThere(plane, type);
      for (String name : names) {
        ObjectKey key = new ObjectKey(type, name);
        if (!ignoreNotFound && !listed.keys().contains(key)) {
          throw ObjectNames.notFound(key);
        }
      }
      all.add(listed);
    });
    return all;
  }

  /** Returns the keys of the selected objects that exist now. */
  List<ObjectKey> keys(ControlPlane plane) {
    return read(plane, true).stream().flatMap(listed -> listed.keys().stream()).toList();
  }

  /** Reads the selected objects of one kind that exist now. */
  ListedObjects readIfThere(ControlPlane plane, Kind type) {
    List<String> names = wanted.getOrDefault(type, List.of());
    Predicate<String> named = name -> names.isEmpty() || names.contains(name);
    if (type != Kind.WORKER) {
      return ListedObjects.of(
          type,
          plane.objects().list(type).stream()
              .filter(object -> named.test(object.name()))
              .filter(object -> selector.matches(PodMetadata.labels(object)))
              .toList());
    }
    List<WorkerRecord> workers = plane.workers().workers();
    Map<Owner, StoredObject> jobs = new HashMap<>();
    plane.objects().list().forEach(job -> jobs.put(job.asOwner(), job));
    return new ListedObjects(
        type,
        List.of(),
        workers.stream()
            .filter(worker -> named.test(worker.name()))
            .filter(
                worker -> selector.matches(PodMetadata.labels(worker, jobs.get(worker.owner()))))
            .toList(),
        jobs);
  }
}
