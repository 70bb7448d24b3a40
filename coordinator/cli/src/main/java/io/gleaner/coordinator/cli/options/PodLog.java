package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.CliContext;
import java.nio.file.Path;
import java.util.Map;

/** Recognizes a Kubernetes pod, whose files end with it while its log may be kept. */
final class PodLog {
  private PodLog() {}

  static boolean isInPod(Map<String, String> env) {
    return env.containsKey("KUBERNETES_SERVICE_HOST");
  }

  /** Returns whether standard output is that of the container's first process. */
  static boolean isStandardOutput(CliContext context) {
    return isInPod(context.env())
        && (!context.isOwnOutput() || ItemOptions.isSame("/dev/stdout", Path.of("/proc/1/fd/1")));
  }
}
