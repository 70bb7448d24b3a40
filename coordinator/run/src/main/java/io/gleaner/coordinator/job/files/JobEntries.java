package io.gleaner.coordinator.job.files;

import io.gleaner.disk.FileErrors;
import io.gleaner.statefolder.Note;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entries of a state folder that belong to one version of a Job.
 *
 * <p>An empty note of an earlier release may be valid, and so may a missing one. The Job therefore
 * lists each checked note that it has written, and a listed note without a checksum is damaged.
 *
 * @param uid the Job's uid, in a form that is safe in a file name
 */
record JobEntries(StateFolder folder, String uid) {
  /** The notes that stay for as long as their Job, once they have been written. */
  private static final Set<StateEntry> LISTED =
      Set.of(
          StateEntry.EARLIER,
          StateEntry.PLAN,
          StateEntry.INPUTS,
          StateEntry.WORKING_FOLDER,
          StateEntry.SOURCES);

  /** Returns the Jobs that have this entry in a folder. Its pattern must end with the uid. */
  static List<JobEntries> having(StateEntry entry, StateFolder folder) {
    return folder.names(entry::equals).stream()
        .map(name -> new JobEntries(folder, name.substring(entry.prefix().length())))
        .toList();
  }

  String name(StateEntry entry) {
    return entry.fileName("", uid);
  }

  Path file(StateEntry entry) {
    return folder.file(name(entry));
  }

  /** Returns the names of this Job's files that belong to the selected entries. */
  List<String> names(Predicate<StateEntry> selected) {
    return folder.names().stream()
        .filter(name ->
            StateEntry.of(name)
                .filter(it -> it.hasUid() && name.endsWith(it.ending(uid)))
                .filter(selected)
                .isPresent())
        .toList();
  }

  Note read(StateEntry entry) {
    Note note = folder.read(name(entry));
    if (isChecked(note) || !listed().contains(entry)) {
      return note;
    }
    // Another process may have written both the note and the list since the first look.
    Note again = folder.read(name(entry));
    return isChecked(again) ? again : new Note.Damaged(file(entry));
  }

  private static boolean isChecked(Note note) {
    return note instanceof Note.Present present && present.checked();
  }

  /** Returns the notes that the Job must have. If the list is damaged, each speaks for itself. */
  Set<StateEntry> listed() {
    List<String> patterns = folder.note(name(StateEntry.NOTES)).orElse("").lines().toList();
    return LISTED.stream()
        .filter(entry -> patterns.contains(entry.pattern()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Writes the notes that have changed, with one sync of the folder for all of them. */
  void write(Map<StateEntry, String> notes) {
    write(notes, Set.of());
  }

  /** Writes notes like {@link #write(Map)}, and lists further ones that the Job has inherited. */
  void write(Map<StateEntry, String> notes, Set<StateEntry> inherited) {
    Map<String, String> changed = new LinkedHashMap<>();
    notes.forEach((entry, text) -> {
      if (!folder.read(name(entry)).equals(new Note.Present(text, true))) {
        changed.put(name(entry), text);
      }
    });
    Set<StateEntry> listed = listed();
    if (listed.addAll(
        Stream.concat(notes.keySet().stream(), inherited.stream())
            .filter(LISTED::contains)
            .toList())) {
      // The list is renamed last, so it never names a note that a kill has kept from its place.
      changed.put(
          name(StateEntry.NOTES),
          listed.stream().map(StateEntry::pattern).collect(Collectors.joining("\n")));
    }
    if (!changed.isEmpty()) {
      folder.write(changed);
    }
  }

  /** Gives the selected files to another Job or folder, in place of any that are there. */
  void moveTo(JobEntries other, Predicate<StateEntry> selected) {
    for (String name : names(selected)) {
      int at = name.lastIndexOf(uid);
      String renamed = name.substring(0, at) + other.uid + name.substring(at + uid.length());
      try {
        folder.own().child(name).moveTo(other.folder.own().child(renamed));
      } catch (NoSuchFileException e) {
        // Another process of this Job has already moved it.
      } catch (IOException e) {
        throw FileErrors.writing(folder.file(name), e);
      }
    }
  }

  void delete(Predicate<StateEntry> selected) {
    names(selected).forEach(folder::delete);
  }
}
