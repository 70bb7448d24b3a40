package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a worker the optimizing compiler, which Gleaner turns off to start faster. The command
 * lines of images and of other hosts are fixed before the handler is known, and a running JVM
 * cannot turn the compiler on. So the worker replaces its JVM with one that has it.
 */
public final class OptimizingCompiler {
  /**
   * Options that let the optimizing compiler wait ten times as long as by default. It would
   * otherwise spend half a second on the code that starts the worker. The launcher repeats them.
   */
  private static final List<String> THRESHOLDS =
      List.of(
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000");

  private static final String OFF = "-XX:TieredStopAtLevel=1";
  private static final Bytes ON = Bytes.utf8("-XX:TieredStopAtLevel=4");
  private static final Path SELF = Path.of("/proc/self");
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;

  private OptimizingCompiler() {}

  /**
   * Starts this program again in the same process if the compiler is off. Returns only if that is
   * not necessary or not possible.
   */
  public static void require(Class<?> mainClass) {
    try {
      List<Bytes> words =
          new ArrayList<>(RawArguments.split(Files.readAllBytes(SELF.resolve("cmdline"))));
      int main = words.indexOf(Bytes.utf8(mainClass.getName()));
      if (main > 0 && isOff(words.subList(0, main))) {
        words.add(main, ON);
        // These come first, so that the user's options override them.
        words.addAll(1, THRESHOLDS.stream().map(Bytes::utf8).toList());
        NativeLibraryFolder.choose();
        closeSocketsOnExec();
        execute(Bytes.utf8(Files.readSymbolicLink(SELF.resolve("exe")).toString()), words);
      }
    } catch (IOException | LinkageError e) {
      // The handler still works, only more slowly.
    }
  }

  private static boolean isOff(List<Bytes> options) throws IOException {
    boolean off = false;
    for (Bytes option : options) {
      String text = option.text();
      String all =
          text.startsWith("@")
              ? Bytes.wrap(Files.readAllBytes(Path.of(text.substring(1)))).text()
              : text;
      off = !option.equals(ON) && (off || all.contains(OFF));
    }
    return off;
  }

  /** A debugger or an agent must be able to listen on its port again. */
  private static void closeSocketsOnExec() throws IOException {
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(SELF.resolve("fd"))) {
      for (Path descriptor : descriptors) {
        int number = Integer.parseInt(descriptor.getFileName().toString());
        if (number > 2 && isSocket(descriptor)) {
          Libc.Linux.fcntl(number, F_SETFD, FD_CLOEXEC);
        }
      }
    }
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException e) {
      return false;
    }
  }

  private static void execute(Bytes program, List<Bytes> words) {
    List<Memory> texts = words.stream().map(OptimizingCompiler::text).toList();
    try (Memory path = text(program);
        Memory argv = new Memory((words.size() + 1L) * Native.POINTER_SIZE)) {
      argv.clear();
      for (int i = 0; i < texts.size(); i++) {
        argv.setPointer((long) i * Native.POINTER_SIZE, texts.get(i));
      }
      Libc.Linux.execv(path, argv);
    } finally {
      Reference.reachabilityFence(texts);
    }
  }

  private static Memory text(Bytes value) {
    Memory memory = new Memory(value.size() + 1L);
    memory.clear();
    memory.write(0, value.array(), 0, value.size());
    return memory;
  }
}
