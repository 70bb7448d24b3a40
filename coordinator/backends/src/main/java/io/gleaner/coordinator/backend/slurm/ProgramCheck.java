package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.process.Executables;
import io.gleaner.process.ImpliedShell;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.shell.ShellScript;
import java.io.File;
import java.util.List;
import java.util.Map;

/**
 * Refuses a program that no node could start, before the run waits in Slurm's queue to find that
 * out. {@code sbatch} needs neither the executable bit nor a path, so job scripts often lack both.
 */
final class ProgramCheck {
  private ProgramCheck() {}

  /**
   * Throws a configuration error if the program is a file here that cannot be run as it is named.
   */
  static void requireRunnable(JobDescription job, Map<String, String> env) {
    HandlerSettings handler = job.handler();
    List<String> words = job.command().stream().map(Bytes::text).toList();
    if (words.isEmpty()) {
      return;
    }
    String word = words.get(ImpliedShell.assignments(words, env));
    String program = handler.style().shell() ? word.strip().split("[\\s;|&<>]", 2)[0] : word;
    // A container or another folder may have another file of that name.
    boolean isElsewhere =
        new File(program).isAbsolute()
            ? handler.usesContainer()
            : handler.style().workdir() != null;
    if (isElsewhere || !new File(program).isFile() || Executables.exists(program, env)) {
      return;
    }
    GleanerException.refuseIf(
        program.contains("/"),
        "The command %s is not an executable file. Run: chmod +x %s"
            .formatted(program, ShellScript.quote(program)));
    // The nodes may have programs that this machine lacks, but hardly one that is named like a job
    // script.
    GleanerException.refuseIf(
        !handler.needsPreparation()
            && !List.of(env.getOrDefault("PATH", "").split(":", -1)).contains(".")
            && job.reading(env).certainCode().stream()
                .anyMatch(
                    script -> script.name().equals(program) && !script.directives().isEmpty()),
        "There is no command %1$s on the PATH. The file of that name here is ./%1$s."
            .formatted(program));
  }
}
