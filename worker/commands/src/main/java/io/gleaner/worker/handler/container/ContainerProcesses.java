package io.gleaner.worker.handler.container;

import io.gleaner.platform.KernelFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds a container's processes in the host's /proc, which has them unless the engine uses a
 * virtual machine.
 */
final class ContainerProcesses {
  /** The variable that has the container's name in its first process. */
  static final String MARKER = "GLEANER_CONTAINER";

  private static final boolean LISTS_CHILDREN = new File("/proc/thread-self/children").exists();

  private ContainerProcesses() {}

  /** Returns the first process of a container, whose death ends all the others. */
  static Optional<ProcessHandle> first(String name) {
    String entry = "\0" + MARKER + "=" + name + "\0";
    Predicate<ProcessHandle> marked = process -> has(process.pid(), entry);
    return numbersIn("/proc")
        .filter(pid -> has(pid, entry))
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .filter(process -> process.parent().filter(marked.negate()).isPresent())
        .findFirst();
  }

  /** Returns the other processes. The first one adopts all orphans, so none is missed. */
  static List<Integer> below(ProcessHandle first) {
    if (!first.isAlive()) {
      return List.of();
    }
    if (!LISTS_CHILDREN) {
      return first.descendants().map(process -> (int) process.pid()).toList();
    }
    List<Integer> found = new ArrayList<>(children(first.pid()));
    for (int i = 0; i < found.size(); i++) {
      found.addAll(children(found.get(i)));
    }
    return found;
  }

  private static List<Integer> children(long pid) {
    String threads = "/proc/" + pid + "/task";
    return numbersIn(threads)
        .map(thread -> KernelFiles.read(Path.of(threads, thread.toString(), "children")))
        .flatMap(list -> Stream.of(list.split("\\s+", -1)))
        .filter(child -> !child.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private static boolean has(long pid, String entry) {
    return ("\0" + KernelFiles.read(Path.of("/proc/" + pid + "/environ"))).contains(entry);
  }

  private static Stream<Integer> numbersIn(String folder) {
    // The newest processes come first, because a container is searched for soon after its start.
    return Stream.ofNullable(new File(folder).list())
        .flatMap(Stream::of)
        .filter(name -> Character.isDigit(name.charAt(0)))
        .map(Integer::valueOf)
        .sorted(Comparator.reverseOrder());
  }
}
