package io.gleaner.faults.run;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.RunFiles;
import io.gleaner.faults.fault.JobUser;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.proxy.Wires;
import io.gleaner.faults.run.StandstillWatch.End;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Runs {@code gleaner cancel}, {@code scale} and {@code status}, over connections that no fault
 * cuts.
 *
 * @param lastToken reads the latest fencing token from the ledger
 */
record UserCommands(
    Program program, Wires wires, Journal journal, Shape shape, LongSupplier lastToken)
    implements JobUser {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @Override
  public List<Integer> cancellableItems() {
    return shape.cancellable();
  }

  @Override
  public List<Integer> runningItems() {
    awaitFirstItem();
    Set<Integer> running = new TreeSet<>();
    for (JournalEvent event : RunFiles.journal(journal.file())) {
      if (event.kind() == EventKind.START) {
        running.add(event.index());
      } else if (event.kind() == EventKind.END) {
        running.remove(event.index());
      }
    }
    return List.copyOf(running);
  }

  @Override
  public boolean cancel(int index) {
    awaitFirstItem();
    journal.note(EventKind.CANCEL, "-", index, "-");
    if (!succeeds(program.cancel(index, wires))) {
      return false;
    }
    try {
      journal.note(EventKind.CANCELLED, "-", index, Long.toString(lastToken.getAsLong()));
    } catch (UncheckedIOException down) {
      // Redis is restarting, so later grants of this item cannot be told from earlier ones.
    }
    return true;
  }

  @Override
  public boolean scaleBy(int workers) {
    awaitFirstItem();
    int wanted = shape.launched() + workers;
    journal.note(EventKind.SCALE, "-", Integer.toString(wanted));
    return succeeds(program.scale(wanted, wires));
  }

  /** Runs {@code gleaner status}, and leaves its JSON in the given file. */
  StandstillWatch.Status status(Path output) {
    Process command = program.status(output, wires);
    if (!Polling.until(TIMEOUT, () -> !command.isAlive())) {
      command.destroyForcibly();
      // An interrupt means that the run is over, and says nothing about the command.
      boolean abandoned = Thread.currentThread().isInterrupted();
      return new StandstillWatch.Status(abandoned ? End.FAILED : End.HUNG, "");
    }
    try {
      return new StandstillWatch.Status(
          command.exitValue() == 0 ? End.SUCCEEDED : End.FAILED, Files.readString(output));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + output, e);
    }
  }

  /** Waits until an item has started, because the commands refuse a Job that does not exist yet. */
  private void awaitFirstItem() {
    Polling.until(
        TIMEOUT, () -> RunFiles.journal(journal.file()).stream().anyMatch(JournalEvent::byHandler));
  }

  private static boolean succeeds(Process command) {
    if (Polling.until(TIMEOUT, () -> !command.isAlive())) {
      return command.exitValue() == 0;
    }
    command.destroyForcibly();
    return false;
  }
}
