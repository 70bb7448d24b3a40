package io.gleaner.worker.handler.exec;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.platform.KernelFiles;
import io.gleaner.worker.handler.posix.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the background processes of a command could still add to what its attempt has made.
 * In a container, start.sh does that.
 */
final class BackgroundWriters {
  /** The error of an attempt whose background processes were killed although they could. */
  static final String KILLED =
      "--linger has killed a background process that could still write to the result or an output file; end the command with wait, or start a daemon with setsid";

  private static final Path PROCESSES = Path.of("/proc");

  private BackgroundWriters() {}

  /**
   * Returns whether a process of the command's group has the result's pipe or an output file open,
   * or has the temporary path of the output in its command line. It returns true if the system does
   * not show that.
   *
   * @param output the temporary path of the output, if there is one
   * @param files the other files that the command writes for its item
   */
  static boolean exist(PipedProgram program, @Nullable Bytes output, List<Path> files) {
    try {
      Path ownEnd = PROCESSES.resolve("self/fd/" + program.pipes.descriptor(PipedProgram.STDOUT));
      List<Path> products = new ArrayList<>();
      if (program.pipes.descriptor(PipedProgram.STDOUT) >= 0) {
        products.add(Files.readSymbolicLink(ownEnd));
      }
      if (output != null) {
        products.add(RawPath.of(output).resolveSibling("").toRealPath());
      }
      for (Path file : files) {
        if (Files.isRegularFile(file)) {
          products.add(file.toRealPath());
        }
      }
      int leader = program.process.pid();
      for (int pid : Sessions.members(Set.of(leader)).getOrDefault(leader, List.of())) {
        Path process = PROCESSES.resolve(Integer.toString(pid));
        if (Sessions.isInGroup(pid, leader)
            && (names(process, output) || holds(process, products))) {
          return true;
        }
      }
      return !Files.isDirectory(PROCESSES.resolve("self/fd"));
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  /** A loop that appends to a file has it open only for moments. */
  private static boolean names(Path process, @Nullable Bytes output) {
    if (output == null) {
      return false;
    }
    String line = KernelFiles.read(process.resolve("cmdline"));
    return line.contains(output.latin1()) || line.contains("GLEANER_OUTPUT");
  }

  private static boolean holds(Path process, List<Path> products) {
    try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
      return descriptors
          .flatMap(BackgroundWriters::target)
          .filter(file -> !file.toString().endsWith(".log"))
          .anyMatch(file -> products.stream().anyMatch(file::startsWith));
    } catch (IOException | UncheckedIOException e) {
      // A process that has just ended writes nothing more.
      return !KernelFiles.read(process.resolve("cmdline")).isEmpty();
    }
  }

  private static Stream<Path> target(Path descriptor) {
    try {
      return Stream.of(Files.readSymbolicLink(descriptor));
    } catch (NoSuchFileException closed) {
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
