package io.gleaner.coordinator.applied.client;

import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.order.SortedItems;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;

/**
 * Stores the items of applied WorkQueueJobs. An item file is copied when the Job is applied, so the
 * user may change or delete the original.
 *
 * @param folder the local coordinator's folder, which has one subfolder for each Job, named by its
 *     uid
 * @param notices receives warnings about the items, and notices about what was cleaned from the
 *     file
 */
public record AppliedItems(Path folder, Notices notices) {
  /**
   * The name of the file that lists, separated by NUL, the JSON keys that the command refers to and
   * at least one item has.
   */
  private static final String KEYS = StateEntry.ITEM_KEYS.fileName();

  /** Creates an instance that discards notices. */
  public AppliedItems(Path folder) {
    this(folder, Notices.NONE);
  }

  /** Returns the folder of the Job with this uid. The folder may not exist. */
  public StateFolder folderOf(JobName job, String uid) {
    return new StateFolder(job, folder.resolve(uid));
  }

  /**
   * Copies a new Job's item file, if it has one, and sorts the items if the Job asks for that. If
   * an item is invalid, deletes the copy and throws.
   */
  public void keep(JobName job, String uid, WorkQueueSpec spec) {
    StateFolder own = folderOf(job, uid);
    String file = spec.items().file();

    try {
      if (file != null) {
        copy(file, own.create(), uid, spec);
      } else {
        ItemSource list = ItemSource.of(spec.items().list());
        list.check(spec.handler().needs()).forEach(notices::say);
        spec.withKeysOf(list, () -> true).checkBraces(list).forEach(notices::say);
      }
      spec.description().order().ifPresent(order -> sort(order, own.create(), uid, spec));
    } catch (RuntimeException e) {
      own.remove();
      throw e;
    }
  }

  /** Sorting now reports a bad weight to the user, and finds files from the user's folder. */
  private void sort(StartOrder order, StateFolder own, String uid, WorkQueueSpec spec) {
    try (ItemSource items = open(own.job(), uid, spec)) {
      new SortedItems(items, order, new JobFiles(own, uid)).sort(0, pause -> true, item -> {});
    }
  }

  private void copy(String file, StateFolder own, String uid, WorkQueueSpec spec) {
    try (Spool spool = new Spool(new JobFiles(own, uid).items())) {
      InputStream in = FileItemSource.stream(Path.of(file));
      spec.items().cut().cleaning().notices().deliverTo(notices::say);
      spool.record(spec.items().cut().read(in, file, first -> {}));
      ItemCursor items = spool.items();
      while (items.next() != null) {
        // The spool copies each item as it is read.
      }
      WorkQueueSpec known = spec.withKeysOf(spool, () -> true);
      known.check(spool, () -> true).forEach(notices::say);
      if (!known.handler().keys().isEmpty()) {
        own.write(KEYS, String.join("\0", known.handler().keys()));
      }
    }
  }

  /** Returns the settings of a Job's workers, with the keys that were found among its items. */
  public HandlerSettings handler(JobName job, String uid, WorkQueueSpec spec) {
    if (spec.items().file() == null) {
      return spec.withKeysOf(ItemSource.of(spec.items().list()), () -> true).handler();
    }
    Path keys = folderOf(job, uid).file(KEYS);
    try {
      // Only a Job whose command gets columns has keys.
      return spec.handler()
          .with(JobSettings.COLUMNS, true)
          .withKeys(Set.of(Files.readString(keys).split("\0", -1)));
    } catch (NoSuchFileException e) {
      return spec.handler();
    } catch (IOException e) {
      throw FileErrors.reading(keys, e);
    }
  }

  /** Deletes the folder of the Job with this uid, if it exists. */
  public void drop(String uid) {
    folderOf(new JobName("dropped"), uid).remove();
  }

  /**
   * Opens a Job's items; the caller must close them. Throws a configuration error if the copy is
   * missing on this machine or is damaged.
   */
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
