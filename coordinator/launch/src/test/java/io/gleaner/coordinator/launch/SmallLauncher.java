package io.gleaner.coordinator.launch;

import io.gleaner.jvm.TestJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A process that does nothing but hold a stand-in worker, to be killed by a test. */
final class SmallLauncher {
  private SmallLauncher() {}

  static Process start(Path logs, String script) throws Exception {
    return new ProcessBuilder(
            TestJvm.command(SmallLauncher.class.getName(), logs.toString(), script))
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /**
   * The child process: a folder and the stand-in's script. Says the first line of the worker, its
   * pid.
   */
  public static void main(String[] args) throws Exception {
    WorkerProgram standIn = new WorkerProgram(List.of("/bin/sh", "-c", args[1], "stand-in"));
    Witness witness = new Witness();
    ProcessLauncher launcher =
        new ProcessLauncher(standIn, Path.of(args[0]), Duration.ofSeconds(1), witness);
    String worker = launcher.launch(ProcessLauncherTest.order());
    System.out.println(witness.awaitCount(worker, 1).get(0));
    // A sibling, started later: it must not hold the first one's input open.
    launcher.launch(ProcessLauncherTest.order());
    new CountDownLatch(1).await();
    launcher.close();
  }
}
