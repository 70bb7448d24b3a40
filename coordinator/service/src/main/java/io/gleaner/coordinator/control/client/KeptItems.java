package io.gleaner.coordinator.control.client;

import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.manifest.WorkQueueSpec;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.failure.GleanerException;
import io.gleaner.options.HandlerSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The items of applied WorkQueueJobs: those of a file are copied, so that it may change or go.
 *
 * @param folder of the coordinator of this machine; each Job has one in it, by its uid
 * @param notices receives what cleaning has altered in a file, and warnings about its items
 */
public record KeptItems(Path folder, Consumer<String> notices) {
  /** The file with the keys that the command names and some item has, separated by NUL. */
  private static final String KEYS = "keys";

  /** Keeps items without notices. */
  public KeptItems(Path folder) {
    this(folder, notice -> {});
  }

  /** The own folder of a Job with that uid; need not be there. */
  public StateFolder folderOf(JobName job, String uid) {
    return new StateFolder(job, folder.resolve(uid));
  }

  /** Copies the items that a new Job names in a file. If one is wrong, nothing is kept. */
  public void keep(JobName job, String uid, WorkQueueSpec spec) {
    String file = spec.items().file();
    if (file == null) {
      return;
    }
    StateFolder own = folderOf(job, uid).create();
    try (Spool spool = new Spool(new JobFiles(own, uid).items())) {
      InputStream in = FileItemSource.stream(Path.of(file));
      spec.items().cut().cleaning().notices().deliverTo(notices);
      spool.record(spec.items().cut().read(in, file, first -> {}));
      ItemCursor items = spool.items();
      while (items.next() != null) {
        // Reading copies.
      }
      WorkQueueSpec known = spec.withKeysOf(spool);
      known.check(spool).forEach(notices);
      if (!known.handler().keys().isEmpty()) {
        own.write(KEYS, String.join("\0", known.handler().keys()));
      }
    } catch (RuntimeException e) {
      own.remove();
      throw e;
    }
  }

  /** Returns the settings of a Job's workers, with the keys that were found among its items. */
  public HandlerSettings handler(JobName job, String uid, WorkQueueSpec spec) {
    if (spec.items().file() == null) {
      return spec.withKeysOf(ItemSource.of(spec.items().list())).handler();
    }
    Path keys = folderOf(job, uid).file(KEYS);
    try {
      return spec.handler().withKeys(Set.of(Files.readString(keys).split("\0", -1)));
    } catch (NoSuchFileException e) {
      return spec.handler();
    } catch (IOException e) {
      throw FileErrors.reading(keys, e);
    }
  }

  /** Removes what is kept of a Job, if anything is. */
  public void drop(String uid) {
    folderOf(new JobName("dropped"), uid).remove();
  }

  /** A Job's items, for the caller to fill from and close; refused if they are not here. */
  public ItemSource open(JobName job, String uid, WorkQueueSpec spec) {
    if (spec.items().file() == null) {
      return ItemSource.of(spec.items().list());
    }
    Path kept = new JobFiles(folderOf(job, uid), uid).items();
    GleanerException.refuseIf(
        !Files.exists(kept),
        ("The items of %s are not in this coordinator's state folder (%s): it was applied on"
                + " another machine, or with another XDG_STATE_HOME. Delete it, then apply it here.")
            .formatted(job, kept));
    Spool items = new Spool(kept);
    if (!items.complete()) {
      items.close();
      throw GleanerException.configuration(
          "The copy of the items of %s is damaged (%s). Delete it, then apply it again."
              .formatted(job, kept));
    }
    return items;
  }
}
