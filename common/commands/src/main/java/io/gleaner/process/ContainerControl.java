package io.gleaner.process;

import io.gleaner.disk.OwnPath;
import io.gleaner.platform.ShortProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The script by which any process can stop a worker's containers. A worker that starts containers
 * writes it into its temporary folder, where its guard finds it too. Other processes may have
 * another TMPDIR, so a script in the {@link #fixed} place leads to it.
 *
 * @param workerFolder the worker's temporary folder, which may not exist yet
 */
public record ContainerControl(String workerId, Path workerFolder) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Another user could have created a folder of this name, so its owner is checked. */
  private static final String IF_OURS =
      "[ -O \"$0\" ] && [ ! -h \"$0\" ] || exit 0; exec /bin/sh \"$@\"";

  /** Uses the folder that a worker has if its TMPDIR is that of this process. */
  public ContainerControl(String workerId) {
    this(
        workerId,
        TemporaryFolder.chosen()
            .orElseGet(ContainerControl::fixedParent)
            .resolve("gleaner-" + workerId));
  }

  /** Returns the place that does not depend on TMPDIR. */
  public ContainerControl fixed() {
    return new ContainerControl(workerId, fixedParent().resolve("gleaner-" + workerId));
  }

  private static Path fixedParent() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** Returns the worker's temporary folder as something that may be deleted. */
  public OwnPath ownFolder() {
    return OwnPath.ifNamedAfter(workerFolder(), workerId).orElseThrow();
  }

  /** Returns the folder that has the script, and a folder for each container. */
  public Path folder() {
    return workerFolder().resolve("containers");
  }

  /** Returns the path of the script. */
  public Path script() {
    return folder().resolve("control");
  }

  /**
   * Runs the script if there is one, and returns false if it fails.
   *
   * @param action REMOVE, or the name or number of a signal
   * @param container the number of a container, or an empty text for all
   */
  public boolean run(String action, String container) {
    if (!Files.exists(script())) {
      return equals(fixed()) || fixed().run(action, container);
    }
    ProcessBuilder control =
        new ProcessBuilder(
                "/bin/sh",
                "-c",
                IF_OURS,
                workerFolder().toString(),
                script().toString(),
                action,
                container)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    ShortProgram.Result result = ShortProgram.of(control, TIMEOUT).uninterruptible().run();
    // The guard deletes the script once it has removed all containers itself.
    return result.succeeded()
        || (result.end() == ShortProgram.End.EXITED && !Files.exists(script()));
  }
}
