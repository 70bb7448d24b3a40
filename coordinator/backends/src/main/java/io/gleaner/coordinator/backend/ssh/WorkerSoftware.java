package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.launch.StartedWorker;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The program that workers run.
 *
 * @param classPath the entries of its class path on this machine, which are copied to each host
 * @param launch the options of its JVM, followed by its main class
 * @param minJava the oldest version of Java that can run it
 * @param local starts it on this machine
 */
public record WorkerSoftware(
    List<Path> classPath,
    List<String> launch,
    int minJava,
    Function<OpenJob, StartedWorker.Starter> local) {
  /** The oldest version of Java that can run Gleaner's own classes. */
  public static final int GLEANER_MIN_JAVA = 25;
}
