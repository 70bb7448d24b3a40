package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.HostException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds a command's executable file in the same way as execvp(3). */
public final class ProgramSearch {
  private static final String DEFAULT_PATH = "/bin:/usr/bin";
  private static final Pattern SHEBANG = Pattern.compile("#![ \t]*([^ \t\n]+)[^\n]*\n");
  private static final int MAX_SHEBANG_BYTES = 256;
  private static final int EXISTS = 0;
  private static final int EXECUTABLE = 1;

  private ProgramSearch() {}

  /**
   * Returns the command itself if it contains a slash, and otherwise the first executable file of
   * that name in PATH. Throws a configuration error if there is no such executable.
   */
  public static Bytes find(Bytes command, Environment environment) {
    GleanerException.refuseIf(command.size() == 0, "the command is empty");
    String name = command.latin1();
    if (name.indexOf('/') >= 0) {
      Problem problem = findProblem(name);
      if (problem != null) {
        throw problem.of(name);
      }
      return command;
    }
    String path = environment.value("PATH").orElse(DEFAULT_PATH);
    HostException seen = null;
    for (String folder : path.split(":", -1)) {
      // An empty PATH entry means the current directory.
      String file = (folder.isEmpty() ? "." : folder) + "/" + name;
      Problem problem = findProblem(file);
      if (problem == null) {
        return Bytes.latin1(file);
      }
      if (seen == null && access(file, EXISTS)) {
        seen = problem.of(file);
      }
    }
    throw seen != null
        ? seen
        : new HostException(
            ExitCause.MISSING_PROGRAM,
            "there is no command %s in PATH (%s)"
                .formatted(command.text(), Bytes.latin1(path).text()));
  }

  /**
   * Returns whether a command that is not there is an installed program or a file of the user's.
   */
  public static ExitCause causeOfMissing(String command) {
    return command.contains("/") && !command.contains("/bin/")
        ? ExitCause.MISSING_FILE
        : ExitCause.MISSING_PROGRAM;
  }

  private record Problem(ExitCause cause, String text) {
    HostException of(String file) {
      return new HostException(cause, "the command " + Bytes.latin1(file).text() + " " + text);
    }
  }

  private static @Nullable Problem findProblem(String file) {
    if (!access(file, EXISTS)) {
      return new Problem(causeOfMissing(file), "does not exist");
    }
    if (access(file + "/.", EXISTS)) {
      return new Problem(ExitCause.OTHER, "is a directory");
    }
    return access(file, EXECUTABLE)
        ? findShebangProblem(file)
        : new Problem(ExitCause.OTHER, "is not executable (no permission to execute it)");
  }

  /**
   * Returns what is wrong with a script's #! line, or null if nothing is. If the interpreter is
   * missing, the system would misleadingly report that the script does not exist.
   */
  private static @Nullable Problem findShebangProblem(String file) {
    Matcher line;
    try (InputStream in = Files.newInputStream(RawPath.of(Bytes.latin1(file)))) {
      line = SHEBANG.matcher(Bytes.wrap(in.readNBytes(MAX_SHEBANG_BYTES)).latin1());
    } catch (IOException unreadable) {
      return null;
    }
    if (!line.lookingAt()) {
      return null;
    }
    String interpreter = line.group(1);
    if (interpreter.endsWith("\r") || line.group().matches(".*/env +[^ ]+\r\n")) {
      return new Problem(
          ExitCause.OTHER, "has Windows line endings: convert it, for example with dos2unix");
    }
    return access(interpreter, EXISTS)
        ? null
        : new Problem(
            ExitCause.MISSING_PROGRAM,
            "names %s in its first line, which does not exist"
                .formatted(Bytes.latin1(interpreter)));
  }

  private static boolean access(String file, int mode) {
    try (Memory path = new Memory(file.length() + 1L)) {
      path.setString(0, file, StandardCharsets.ISO_8859_1.name());
      return Libc.access(path, mode) == 0;
    }
  }
}
