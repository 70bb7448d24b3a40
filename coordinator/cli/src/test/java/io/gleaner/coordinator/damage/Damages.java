package io.gleaner.coordinator.damage;

import io.gleaner.coordinator.damage.Damage.Kind;
import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the damages that a declared entry can suffer in one state folder. */
final class Damages {
  private Damages() {}

  /** Returns the names that belong to an entry. */
  static List<String> names(StateEntry entry, Path stateFolder) throws IOException {
    return Folders.names(stateFolder).stream()
        .filter(name -> StateEntry.of(name).equals(Optional.of(entry)))
        .toList();
  }

  /** Returns the damages of an entry's files, or planted files if the folder has none. */
  static List<Damage> of(StateEntry entry, Path stateFolder) throws IOException {
    List<String> names = names(entry, stateFolder);
    if (names.isEmpty()) {
      String log = names(StateEntry.RESULTS, stateFolder).get(0);
      String name =
          entry.fileName("planted", log.substring(StateEntry.RESULTS.fileName().length()));
      return List.of(new Damage(Kind.PLANTED_EMPTY, name), new Damage(Kind.PLANTED_ZEROS, name));
    }
    List<Damage> damages = new ArrayList<>();
    for (String name : names) {
      damages.addAll(ofPath(stateFolder, name));
    }
    if (entry == StateEntry.REDIS) {
      for (Path file : Folders.files(stateFolder.resolve(entry.fileName()))) {
        damages.addAll(ofPath(stateFolder, stateFolder.relativize(file).toString()));
      }
    }
    return damages;
  }

  private static List<Damage> ofPath(Path stateFolder, String path) throws IOException {
    Path target = stateFolder.resolve(path);
    boolean empty = Files.isRegularFile(target) && Files.size(target) == 0;
    List<Kind> kinds =
        empty
            ? List.of(Kind.REMOVED, Kind.PLANTED_ZEROS)
            : List.of(Kind.REMOVED, Kind.EMPTIED, Kind.HALVED, Kind.ZEROED);
    return kinds.stream().map(kind -> new Damage(kind, path)).toList();
  }
}
