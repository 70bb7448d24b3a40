package io.gleaner.worker.handler.posix;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.exec.CommandHandler;
import io.gleaner.worker.handler.exec.CommandLine;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.output.ExecSettings;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A small worker in a process of its own, to be killed or frozen by a test. */
final class GuardedWorker {
  private GuardedWorker() {}

  /**
   * Runs one shell command until it reads an empty line on standard input. Any other line sets the
   * deadline, in milliseconds.
   *
   * @param args the worker's id, "guarded" or "untold" (the guard is not told of the command), and
   *     the command
   */
  public static void main(String[] args) throws Exception {
    HandlerGuard guard = HandlerGuard.start(args[0]);
    guard.deadlineIn(Duration.ofSeconds(1000));
    ProcessGuard told = args[1].equals("guarded") ? guard : new NoGuard();
    ExecSettings settings = new ExecSettings(args[0], null, Duration.ofSeconds(1), 1000, Set.of());
    List<Bytes> words = List.of(Bytes.utf8("sh"), Bytes.utf8("-c"), Bytes.utf8(args[2]));
    CommandHandler handler =
        new CommandHandler(
            CommandLine.resolve(words, true, false),
            settings,
            Provisions.none(),
            null,
            told,
            (index, line) -> {},
            false);
    handler.start(
        new Assignment("job", 0, 1, 1, 1, Bytes.EMPTY, List::of),
        ending -> System.out.println("ended " + ending.exitCode()));
    System.out.println("guard " + guard.process.child.pid());
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null && !line.isEmpty(); line = input.readLine()) {
      guard.deadlineIn(Duration.ofMillis(Long.parseLong(line)));
      System.out.println("deadline set");
    }
    guard.close();
    System.out.println("closed");
    input.read();
  }
}
