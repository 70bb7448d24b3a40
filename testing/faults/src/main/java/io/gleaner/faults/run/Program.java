package io.gleaner.faults.run;

import io.gleaner.faults.evidence.Workload;
import io.gleaner.faults.proxy.Wires;
import io.gleaner.faults.schedule.FaultSchedule;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.SshHosts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts the commands of the assembled Gleaner for one Job. */
final class Program {
  private final Path gleaner;
  private final Backend backend;
  private final String job;
  private final RunFolder folder;
  private final Shape shape;
  private final @Nullable SshHosts hosts;

  Program(
      Path gleaner,
      Backend backend,
      String job,
      RunFolder folder,
      Shape shape,
      @Nullable SshHosts hosts) {
    this.gleaner = gleaner;
    this.backend = backend;
    this.job = job;
    this.folder = folder;
    this.shape = shape;
    this.hosts = hosts;
  }

  /** Starts {@code gleaner run}, with the same arguments every time. */
  Process coordinator(String id, Wires wires) {
    List<String> words = new ArrayList<>(List.of("run", "--job", job));
    words.addAll(List.of("-a", folder.items().toString()));
    words.addAll(List.of("--results", folder.results().toString()));
    if (hosts == null) {
      words.addAll(List.of("-p", Integer.toString(shape.launched())));
    } else {
      SshHosts.NAMES.forEach(host -> words.add("--ssh=" + shape.concurrency() + "/" + host));
    }
    words.addAll(List.of("-c", Integer.toString(shape.concurrency())));
    words.addAll(List.of("--lease", shape.leaseMillis() + "ms"));
    // Faults use up attempts and count as worker failures, and neither limit may end the Job.
    words.addAll(List.of("--backoff-limit", "10000"));
    words.addAll(List.of("--max-attempts", Integer.toString(shape.maxAttempts())));
    if (shape.deaths() == Deaths.NONE) {
      // Each fault may cancel an item. NoLoss accepts no other dead letters.
      words.addAll(
          List.of("--tolerate-failed-items", Integer.toString(FaultSchedule.FAULTS_A_RUN)));
    } else {
      words.addAll(List.of("--on-exit", Shape.HOPELESS_EXIT + "=FailIndex"));
    }
    if (shape.deaths() == Deaths.TOLERATED) {
      words.addAll(List.of("--tolerate-failed-items", Integer.toString(shape.doomed().size())));
    }
    if (shape.workload().leasesGrow()) {
      words.addAll(List.of("--max-lease", Workload.MAX_LEASES * shape.leaseMillis() + "ms"));
    }
    if (shape.workload() == Workload.CHECKPOINTED) {
      words.addAll(List.of("--checkpoints", "--checkpoint-dir", folder.shared().toString()));
      words.addAll(List.of("--item-timeout", Workload.TIMEOUT_LEASES * shape.leaseMillis() + "ms"));
    }
    if (shape.speculates()) {
      words.add("--speculate");
    }
    if (shape.brief()) {
      words.addAll(List.of("--chunk", "8"));
    }
    words.addAll(List.of("--retry-delay", "100ms", "--max-retry-delay", "500ms"));
    words.addAll(List.of("--drain", "2s"));
    return start(id, wires, handling(words));
  }

  private List<String> handling(List<String> words) {
    if (shape.sized()) {
      // The workers share one machine, and a frozen one must not keep the others from working.
      words.addAll(List.of("--item-cpus", "0.{#}", "--worker-cpus", "64"));
    }
    words.addAll(List.of("--output", RunFolder.FILES + "/{#}", "--"));
    words.addAll(folder.handler());
    return words;
  }

  /** Starts a {@code gleaner worker} that has no launcher. */
  Process worker(String id, Wires wires) {
    List<String> words = new ArrayList<>(List.of("worker", "--job", job, "--id", id));
    words.addAll(List.of("-c", Integer.toString(shape.concurrency()), "--drain", "2s"));
    if (shape.brief()) {
      // Shell handlers are slow under faults, so the default batch time would allow no batches.
      words.addAll(List.of("--batch-time", "2s"));
    }
    return start(id, wires, handling(words));
  }

  /** Starts {@code gleaner retry} for all dead letters. */
  Process retry(String id, Wires wires) {
    return start(id, wires, List.of("retry", job));
  }

  /** Starts {@code gleaner cancel} for one item. */
  Process cancel(int index, Wires wires) {
    return startAsUser(
        "cancel", wires, List.of("cancel", job, "--item", Integer.toString(index + 1)));
  }

  /** Starts {@code gleaner scale}. */
  Process scale(int workers, Wires wires) {
    return startAsUser("scale", wires, List.of("scale", job, "-p", Integer.toString(workers)));
  }

  /** Starts {@code gleaner status}, which writes its JSON to a file. */
  Process status(Path output, Wires wires) {
    ProcessBuilder builder =
        prepare("status", wires, asUser(), List.of("status", job, "-o", "json"));
    return start(
        builder
            .redirectErrorStream(false)
            .redirectError(builder.redirectOutput())
            .redirectOutput(output.toFile()));
  }

  /** Starts {@code gleaner delete}, at the end of the run. */
  Process delete(Wires wires) {
    return start("delete", wires, List.of("delete", job, "--force"));
  }

  /**
   * Starts a command in a session of its own, as from another terminal. Linux shares processors
   * among sessions, and every handler has one, so the command would otherwise hardly run.
   */
  private Process startAsUser(String id, Wires wires, List<String> words) {
    return start(prepare(id, wires, asUser(), words));
  }

  private List<String> asUser() {
    return List.of("setsid", "--wait", gleaner.toString());
  }

  private Process start(String id, Wires wires, List<String> words) {
    return start(prepare(id, wires, List.of(gleaner.toString()), words));
  }

  private ProcessBuilder prepare(String id, Wires wires, List<String> program, List<String> words) {
    List<String> command = new ArrayList<>(program);
    command.addAll(words);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.path().toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.log(id).toFile()));
    builder.environment().put("GLEANER_BROKER", backend.brokerUri(wires.broker().authority()));
    builder.environment().put("GLEANER_LEDGER", backend.ledgerUri(wires.ledger().authority()));
    builder.environment().put("XDG_STATE_HOME", folder.state().toString());
    if (hosts != null) {
      builder.environment().put("PATH", hosts.searchPath());
    }
    return builder;
  }

  private Process start(ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + gleaner, e);
    }
  }
}
