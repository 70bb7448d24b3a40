package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a command's executable file in the same way as execvp(3).
 */
public final class ProgramSearch {
  private static final String DEFAULT_PATH = "/bin:/usr/bin";
  private static final Pattern SHEBANG = Pattern.compile("#![ \t]*([^ \t\n]+)[^\n]*\n");
  private static final int LONGEST_SHEBANG = 256;
  private static final int EXISTS = 0;
  private static final int EXECUTABLE = 1;

  private ProgramSearch() {}

  /**
   * Returns the command itself if it contains a slash, and otherwise the first executable file of that name in PATH. Throws a configuration error if there is no such executable.
   */
  public static Bytes find(Bytes command, Environment environment) {
    GleanerException.refuseIf(command.size() == 0, "the command is empty");
    String name = command.latin1();
    if (name.indexOf('/') >= 0) {
      String wrong = whatIsWrong(name);
      if (wrong != null) {
        throw GleanerException.configuration("the command " + command.text() + " " + wrong);
      }
      return command;
    }
    String path = environment.value("PATH").orElse(DEFAULT_PATH);
    String seen = null;
    for (String folder : path.split(":", -1)) {
      // An empty PATH entry means the current directory.
      String file = (folder.isEmpty() ? "." : folder) + "/" + name;
      String wrong = whatIsWrong(file);
      if (wrong == null) {
        return Bytes.latin1(file);
      }
      if (seen == null && access(file, EXISTS)) {
        seen = "the command " + Bytes.latin1(file).text() + " " + wrong;
      }
    }
    throw GleanerException.configuration(
        seen != null
            ? seen
            : "there is no command %s in PATH (%s)"
                .formatted(command.text(), Bytes.latin1(path).text()));
  }

  private static @Nullable String whatIsWrong(String file) {
    if (!access(file, EXISTS)) {
      return "does not exist";
    }
    if (access(file + "/.", EXISTS)) {
      return "is a directory";
    }
    return access(file, EXECUTABLE)
        ? whatIsWrongWithFirstLine(file)
        : "is not executable (no permission to execute it)";
  }

  /**
   * Returns what is wrong with a script's #! line, or null if nothing is. If the interpreter is missing, the system would misleadingly report that the script does not exist.
   */
  private static @Nullable String whatIsWrongWithFirstLine(String file) {
    Matcher line;
    try (InputStream in = Files.newInputStream(RawPath.of(Bytes.latin1(file)))) {
      line = SHEBANG.matcher(Bytes.wrap(in.readNBytes(LONGEST_SHEBANG)).latin1());
    } catch (IOException unreadable) {
      return null;
    }
    if (!line.lookingAt()) {
      return null;
    }
    String interpreter = line.group(1);
    if (interpreter.endsWith("\r") || line.group().matches(".*/env +[^ ]+\r\n")) {
      return "has the line ends of Windows: convert it, as with dos2unix";
    }
    return access(interpreter, EXISTS)
        ? null
        : "names %s in its first line, which does not exist".formatted(Bytes.latin1(interpreter));
  }

  private static boolean access(String file, int mode) {
    try (Memory path = new Memory(file.length() + 1L)) {
      path.setString(0, file, StandardCharsets.ISO_8859_1.name());
      return Libc.access(path, mode) == 0;
    }
  }
}
