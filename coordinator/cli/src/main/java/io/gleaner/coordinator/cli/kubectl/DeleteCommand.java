package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.NamespaceRules;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.client.WaitCondition;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = {
      "Delete Jobs or applied objects.",
      "With NAME, delete a Job started by run or fill, with its unfinished items and its results.",
      "With TYPE/NAME, TYPE NAME or -f FILE, delete applied objects and those that they own."
    },
    footer = {
      "  gleaner delete thumbs",
      "  gleaner delete job/pi cronjob/hello",
      "  gleaner delete -f pi.yaml --cascade=orphan"
    })
public final class DeleteCommand extends CommonOptions implements Callable<Integer> {
  @Parameters(paramLabel = "NAME", arity = "0..*", description = "What to delete.")
  private final List<String> words = new ArrayList<>();

  @Mixin private final ManifestFiles files = new ManifestFiles();

  @Option(
      names = "--cascade",
      paramLabel = "HOW",
      description =
          "What happens to the objects that a deleted object owns: background (delete them afterwards), foreground (delete them first) or orphan (keep them). Default: background.")
  private Deletion.Policy cascade = Deletion.Policy.BACKGROUND;

  @Option(
      names = "--force",
      description =
          "Delete a Job that gleaner run or gleaner fill has created, even if it still has registered workers, if its gleaner run process on another node no longer responds, or if its embedded Redis cannot start.")
  private boolean force;

  @Option(names = "--keep-client-files", hidden = true)
  private boolean keepClientFiles;

  @Mixin private final SelectorOption selector = new SelectorOption();

  @Option(names = "--all", description = "Delete all applied objects of the given types.")
  private boolean all;

  @Option(names = "--ignore-not-found", description = "Exit 0 even if an object does not exist.")
  private boolean ignoreNotFound;

  @Option(names = "--wait", description = "Return only when the applied objects are gone.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "D",
      description = "How long --wait waits for each object. Default: 5m.")
  private Duration timeout = Duration.ofMinutes(5);

  @Override
  public Integer call() {
    if (!nameRuns()) {
      deleteApplied();
      return ExitCode.COMPLETE.code();
    }
    ExitCode code = ExitCode.COMPLETE;
    for (JobName name : words.stream().map(JobName::new).toList()) {
      if (ignoreNotFound && !folder(name).exists() && !hasControlPlane()) {
        continue;
      }
      try {
        evictSilentOwner(folder(name));
        if (isOnNoServer(folder(name))) {
          context.say("job " + name + " is deleted.");
        } else if (!deletedFromCluster(name)) {
          deleteFromServers(name);
        }
        removeFiles(folder(name));
      } catch (GleanerException e) {
        // Like rm, the command continues with the other names.
        code = context.tell(e, verbose);
      }
    }
    return code.code();
  }

  /** Refuses a Job that belongs to a process on another node, unless --force is given. */
  private void evictSilentOwner(StateFolder folder) {
    if (force) {
      StateLock.evictSilentOwner(folder, new StopSignal(), context);
      return;
    }
    Ownership ownership = Ownership.of(folder);
    if (ownership instanceof Ownership.Silent silent) {
      throw GleanerException.configuration(
          "Job %s belongs to %s, which is silent but may only be paused. To delete the Job anyway, give --force."
              .formatted(folder.job(), silent.owner().describe()));
    }
    if (ownership instanceof Ownership.LiveElsewhere live) {
      throw GleanerException.configuration(
          "Job %s is in use by %s: stop that process first, or run: gleaner cancel %1$s"
              .formatted(folder.job(), live.owner().describe()));
    }
  }

  /** Returns true for a Job of the Python package of which at most its files are left. */
  private boolean isOnNoServer(StateFolder folder) {
    return endpoints().isEmpty()
        && (keepClientFiles ? !JobLocator.hasEmbeddedData(folder) : folder.hasOnlyClientFiles());
  }

  private void removeFiles(StateFolder folder) {
    if (!keepClientFiles) {
      EmbeddedServers.forget(folder);
    } else if (folder.exists()) {
      try (StateLock lock = StateLock.take(folder)) {
        lock.removeAllBut(entry -> entry.is(StateEntry.Fate.KEPT_FOR_CLIENT));
      }
    }
  }

  /**
   * Returns whether the arguments name the Jobs of runs. A single word without a slash always does,
   * even if it is also a type.
   */
  private boolean nameRuns() {
    return files.names.isEmpty()
        && !selectsByType()
        && !words.isEmpty()
        && words.stream().noneMatch(word -> word.matches(".*[/,].*"))
        && (words.size() == 1 || Kind.named(words.get(0)).isEmpty());
  }

  /** Without --ignore-not-found, all named objects must exist before the first is deleted. */
  private void deleteApplied() {
    require(files.names.isEmpty() || words.isEmpty(), "Give names or -f FILE, not both.");
    require(
        !selectsByType() || ObjectSelection.namesTypes(words),
        "-l and --all take a type and no names, as in: gleaner delete jobs -l app=report.");
    boolean byName = files.names.isEmpty() && !selectsByType();
    List<ObjectKey> named = new ArrayList<>(byName ? ObjectNames.applied(words) : List.of());
    List<Manifest> manifests = files.read(context, false);
    try (ControlPlane open = controlPlane()) {
      named.addAll(NamespaceRules.keys(manifests, open.objects(), ignoreNotFound));
      List<ObjectKey> keys = selectsByType() ? selected(open) : named;
      if (!ignoreNotFound) {
        named.forEach(open::object);
      }
      for (ObjectKey key : keys) {
        if (open.editor().deleteIfPresent(key, cascade, Instant.now())) {
          String type = key.kind().inGroup(key.kind().singular());
          context.println("%s \"%s\" deleted".formatted(type, key.name()));
        }
      }
      if (wait) {
        new ObjectWaiter(open, new WaitCondition.Existence(false), timeout)
            .awaitAll(keys, gone -> {});
      }
    }
  }

  private boolean selectsByType() {
    return all || selector.isGiven();
  }

  /** Workers are left out, because they go with their Jobs. */
  private List<ObjectKey> selected(ControlPlane open) {
    ObjectSelection selection = ObjectSelection.parse(words, selector.parse());
    require(
        !selection.wanted().keySet().equals(Set.of(Kind.WORKER)),
        "A worker cannot be deleted by itself: delete its Job.");
    List<ObjectKey> keys =
        selection.keys(open).stream().filter(key -> key.kind() != Kind.WORKER).toList();
    if (keys.isEmpty()) {
      context.err().println("No resources found");
    }
    return keys;
  }

  /** Deletes a Job whose private server is in a cluster, and returns false for any other. */
  private boolean deletedFromCluster(JobName name) {
    try {
      if (!locator().deleteFromCluster(name, force)) {
        return false;
      }
      context.say("job " + name + " is deleted.");
    } catch (GleanerException e) {
      if (!force) {
        throw e;
      }
      context.say(
          "%s Job %s is forgotten on this machine; to remove what is left in the cluster, run kubectl delete job/%2$s statefulset/%s"
              .formatted(e.getMessage(), name, ClusterServer.name(name)));
    }
    return true;
  }

  /** With --force, a state folder goes even if it has no ledger that works. */
  private void deleteFromServers(JobName name) {
    try {
      locator().use(name, this::deleteRun);
    } catch (GleanerException e) {
      StateFolder folder = folder(name);
      boolean mayBeApplied =
          !(e instanceof EmbeddedServers.NotStartedException) && hasControlPlane();
      if (!force
          || mayBeApplied
          || !folder.exists()
          || !(Ownership.of(folder) instanceof Ownership.Free)) {
        throw e;
      }
      context.say(
          "job %s is deleted from this machine, where it has no ledger that works. If it is on other servers, delete it there too."
              .formatted(name));
    }
  }

  private void deleteRun(JobServers servers) {
    JobName name = servers.job();
    servers.requireNotApplied("delete", Kind.WORK_QUEUE_JOB);
    if (servers.summary("delete", new StopSignal()).isPresent()) {
      try (JobAttachment attached = servers.attach("delete")) {
        if (!attached.delete(force)) {
          deleteOrphanedQueues(servers);
        }
      }
      context.say("job " + name + " is deleted.");
      return;
    }
    servers.requireNotApplied("delete", Kind.JOB, Kind.CRON_JOB);
    // Without configured servers or a folder, these are the coordinator's servers, where no run
    // can have left queues.
    if (endpoints().isEmpty() && !folder(name).exists()) {
      require(ignoreNotFound, "There is no job " + name + ".");
      return;
    }
    deleteOrphanedQueues(servers);
    context.say("there is no job " + name + " in the ledger; its queues, if any, are deleted.");
  }

  /** Throws if a new Job has taken the name, so that its state folder is not deleted either. */
  private static void deleteOrphanedQueues(JobServers servers) {
    try (LedgerCalls ledger = servers.ledger("delete", new StopSignal());
        QueueAccess queue = servers.queue("delete")) {
      if (!queue.deleteIfOrphaned(ledger)) {
        throw GleanerException.permanent(
            "A new Job named %s was created while this command ran, and is left alone. To delete it too, repeat the command."
                .formatted(servers.job()));
      }
    }
  }
}
