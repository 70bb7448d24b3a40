package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Finds the file of a command as execvp(3) does. */
public final class ProgramSearch {
  private static final String DEFAULT_PATH = "/bin:/usr/bin";
  private static final int EXISTS = 0;
  private static final int EXECUTABLE = 1;

  private ProgramSearch() {}

  /** Itself if it has a slash, else the first in PATH that may be executed; fails if none is. */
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
      // An empty folder is the current one.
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
    return access(file, EXECUTABLE) ? null : "is not executable (no permission to execute it)";
  }

  private static boolean access(String file, int mode) {
    try (Memory path = new Memory(file.length() + 1L)) {
      path.setString(0, file, StandardCharsets.ISO_8859_1.name());
      return Libc.access(path, mode) == 0;
    }
  }
}
