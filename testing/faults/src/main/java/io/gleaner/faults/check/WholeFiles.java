package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that each finished item has the output file of its committed attempt, and that no other
 * file is left. A handler writes its token to the file when it starts and again when it ends.
 */
final class WholeFiles implements Invariant {
  @Override
  public String name() {
    return "Files are whole, and the winner's";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    Map<String, String> files = new TreeMap<>(evidence.files());
    for (Result result : evidence.results()) {
      if (result.done()) {
        String file = files.remove(String.valueOf(result.index() + 1));
        String wanted = "%1$d\n%1$d\n".formatted(result.token());
        if (!wanted.equals(file)) {
          found.add(
              "the file of item %d is not that of the token %d: %s"
                  .formatted(
                      result.index(),
                      result.token(),
                      file == null ? "missing" : file.strip().replace('\n', ' ')));
        }
      }
    }
    if (!evidence.results().stream().allMatch(Result::done)) {
      // What the attempts at failed items wrote is kept on purpose.
      files.keySet().removeIf(name -> name.startsWith(".gleaner-failed."));
    }
    files.keySet().forEach(name -> found.add("left beside the files: " + name));
    return found;
  }
}
