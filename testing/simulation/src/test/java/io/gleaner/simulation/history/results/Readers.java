package io.gleaner.simulation.history.results;

import io.gleaner.simulation.history.results.Machines.Machine;
import io.gleaner.simulation.history.results.ResultDriver.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs and judges {@code gleaner results}. */
record Readers(String job, Shell shell, Oracle oracle, Places places, Path folder) {
  /**
   * A reader that has been started.
   *
   * @param before what its destination held at its start
   */
  record Reader(
      Shell.Started started,
      Destination destination,
      Path stem,
      boolean follows,
      Delivery before) {}

  Reader start(Machine machine, Destination destination, boolean follows) throws IOException {
    // All readers of one version of the list export to the same files.
    Path stem = folder.resolve("export-" + oracle.items().updates);
    List<String> words = new ArrayList<>(List.of("results", job));
    words.addAll(destination.options(stem));
    if (follows) {
      words.add("--follow");
    }
    Delivery before = Delivery.read(destination, stem, "");
    return new Reader(
        shell.start(machine, /* inPod= */ false, words), destination, stem, follows, before);
  }

  void read(Machine machine, Destination destination) throws IOException {
    judge(start(machine, destination, /* follows= */ false));
  }

  /** Waits for a reader to exit, and judges it. */
  void judge(Reader reader) throws IOException {
    Outcome outcome = shell.await(reader.started());
    Delivery delivery = Delivery.read(reader.destination(), reader.stem(), outcome.out());
    oracle.checkSound(reader.destination(), delivery);
    oracle.checkKept(reader.before(), delivery);
    oracle.checkExit(
        outcome,
        oracle.lacking(delivery, reader.destination().isFile(), List.of()),
        places.mayReaderLack(reader.started().visible()));
    boolean collected = outcome.err().contains("are now collected in");
    Oracle.require(
        !collected || places.mayReaderCollect(), "a reader has taken the results for itself");
    places.readerRan(reader.started().state(), collected);
  }

  /** Judges a reader that has stopped following an unfinished Job by itself. */
  void judgeEarlyExit(Reader reader) {
    Outcome outcome = shell.await(reader.started());
    Oracle.require(
        outcome.exitCode() == 1
            && outcome.err().contains("missing")
            && places.mayReaderLack(reader.started().visible()),
        "a reader has stopped following an unfinished Job: exit %s",
        outcome.exitCode());
    places.readerRan(reader.started().state(), places.mayReaderCollect());
  }

  /** Stops a reader that follows an unfinished Job. */
  void stop(Reader reader) {
    shell.kill(reader.started(), /* abruptly= */ false);
    places.readerRan(reader.started().state(), places.mayReaderCollect());
  }
}
