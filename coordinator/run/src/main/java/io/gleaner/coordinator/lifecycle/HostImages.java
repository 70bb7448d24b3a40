package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.Source;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceRecord;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Digests;
import io.gleaner.platform.ThisHost;
import io.gleaner.report.WorkerLine;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Records the workers' reports of their images with the results. It tells the user if hosts differ
 * from each other or from earlier runs. Thread-safe.
 */
final class HostImages {
  private final String image;
  private final JobFiles files;
  private final Notices notices;
  private final Consumer<SourceChanges> changes;
  private final SourceRecord earlier;
  private final Set<WorkerLine.Image> reports = new LinkedHashSet<>();
  private boolean changeTold;

  HostImages(String image, JobFiles files, Notices notices, Consumer<SourceChanges> changes) {
    this.changes = changes;
    this.image = image;
    this.files = files;
    this.notices = notices;
    this.earlier = ResultSources.read(files);
  }

  /**
   * Tells the user of a Job that starts no worker which hosts' images could have changed unnoticed.
   * A host whose image was the same as this machine's needs no mention, because that is compared.
   */
  void reportUncompared() {
    String prefix = Source.IMAGE + image + " on ";
    Set<String> here = earlier.digests(Source.IMAGE + image);
    List<String> hosts =
        earlier.images().stream()
            .filter(name ->
                name.startsWith(prefix)
                    && !earlier.digests(name).stream().allMatch(it -> isAmong(here, it)))
            .map(name -> name.substring(prefix.length()))
            .toList();
    if (!hosts.isEmpty() && !image.contains("@sha256:")) {
      notices.say(
          "no worker had to start, so Gleaner cannot tell whether the image %s has changed on %s%s since the results were made. An image that is named by its digest cannot change."
              .formatted(image, hosts.get(0), hosts.size() > 1 ? " or the other hosts" : ""));
    }
  }

  /** Takes a worker's report. */
  synchronized void compare(WorkerLine.Image report) {
    if (!reports.add(report)) {
      return;
    }
    WorkerLine.Image first = reports.iterator().next();
    if (!Digests.agree(first.digest(), report.digest())) {
      notices.say(
          "the image %s is %s on %s, but %s on %s, so results may differ. Pull it again on each host, or name it by its digest."
              .formatted(image, first.id(), first.host(), report.id(), report.host()));
    }
    String name =
        Source.IMAGE
            + image
            + (report.host().equals(ThisHost.name()) ? "" : " on " + report.host());
    boolean isChange = isChange(name, report.digest());
    if (isChange && !changeTold) {
      changeTold = true;
      changes.accept(SourceChanges.of(files.folder().job().value(), Role.IMAGE, name));
    }
    try {
      ResultSources.add(files, name, report.digest());
      if (isChange && earlier.digests(name).isEmpty()) {
        // A host with several digests is what later runs take for a change.
        earlier.digests(earlier.images().get(0)).forEach(it -> ResultSources.add(files, name, it));
      }
    } catch (GleanerException e) {
      notices.say("the digest of %s cannot be recorded: %s".formatted(name, e.getMessage()));
    }
  }

  /** Compares a host with its own past, or a new host with the hosts of earlier runs. */
  private boolean isChange(String name, String digest) {
    if (!earlier.digests(name).isEmpty()) {
      return !isAmong(earlier.digests(name), digest);
    }
    return earlier.images().stream().anyMatch(it -> !it.equals(Source.IMAGE + image))
        && earlier.images().stream().noneMatch(it -> isAmong(earlier.digests(it), digest));
  }

  private static boolean isAmong(Set<String> digests, String digest) {
    return digests.stream().anyMatch(it -> Digests.agree(it, digest));
  }
}
