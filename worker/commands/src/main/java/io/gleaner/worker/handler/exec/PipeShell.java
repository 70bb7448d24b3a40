package io.gleaner.worker.handler.exec;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.process.UserShell;
import io.gleaner.shell.ScriptOutline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts bash in place of {@code sh} for a script with a pipe, because bash reports the most about
 * a pipe's exit codes. Thread-safe.
 */
final class PipeShell {
  private static final Bytes SCRIPT_OPTION = Bytes.utf8("-c");

  /** Like sh, bash then reads no .bashrc, which it otherwise does in an SSH session. */
  private static final List<Bytes> WITHOUT_BASHRC = List.of(Bytes.utf8("--norc"), SCRIPT_OPTION);

  /** The echo of every sh but BusyBox's expands backslashes. */
  private static final List<Bytes> WITH_ECHO_OF_SH =
      Stream.of("--norc", "-O", "xpg_echo", "-c").map(Bytes::utf8).toList();

  private final Map<Bytes, String> realNames = new ConcurrentHashMap<>();
  private volatile @Nullable Bytes bash;

  /** Looks for bash in an environment. If there is none, every script keeps its shell. */
  PipeShell(Map<String, String> env) {
    this.bash = UserShell.bash(env).map(Bytes::utf8).orElse(null);
  }

  /** Makes every later script keep its shell. */
  void keep() {
    bash = null;
  }

  /** Returns the words to start for {@code SHELL -c SCRIPT}, whose shell Gleaner has chosen. */
  List<Bytes> choose(List<Bytes> words) {
    Bytes replacement = bash;
    Bytes shell = words.get(0);
    String script = words.get(2).latin1();
    if (replacement == null
        || !shell.latin1().endsWith("/sh")
        || !script.contains("|")
        || isBash(shell, shell)
        || ScriptOutline.of(script).filter(it -> !it.pipes().isEmpty()).isEmpty()) {
      return words;
    }
    List<Bytes> options = realName(shell).equals("busybox") ? WITHOUT_BASHRC : WITH_ECHO_OF_SH;
    return Stream.of(List.of(replacement), options, words.subList(2, words.size()))
        .flatMap(List::stream)
        .toList();
  }

  /** Returns whether a shell's options do nothing but what those of {@link #choose} do. */
  static boolean hasPlainOptions(List<Bytes> options) {
    return List.of(List.of(SCRIPT_OPTION), WITHOUT_BASHRC, WITH_ECHO_OF_SH).contains(options);
  }

  /**
   * Returns whether a command's first word starts bash. On some systems, sh is a link to it.
   *
   * @param program the file that is executed, or a relative name if it is not on this machine
   */
  boolean isBash(Bytes word, Bytes program) {
    String name = "/" + word.latin1();
    return name.endsWith("/bash") || (name.endsWith("/sh") && realName(program).equals("bash"));
  }

  private String realName(Bytes program) {
    return realNames.computeIfAbsent(program, PipeShell::followLinks);
  }

  private static String followLinks(Bytes program) {
    try {
      Path file = RawPath.of(program);
      return file.isAbsolute() ? String.valueOf(file.toRealPath().getFileName()) : "";
    } catch (IOException e) {
      return "";
    }
  }
}
