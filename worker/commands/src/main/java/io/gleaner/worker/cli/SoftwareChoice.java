package io.gleaner.worker.cli;

import io.gleaner.item.Bytes;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.software.Activation;
import io.gleaner.software.Software;
import io.gleaner.worker.choice.ProcessChoice;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.HandlerGuard;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The handler of a worker with {@code --software}. The command may be part of the software, so the
 * handler is selected only after the host has prepared that.
 *
 * @param next selects the handler for a command
 */
record SoftwareChoice(
    HandlerSettings settings, List<Bytes> command, Function<List<Bytes>, ProcessChoice> next)
    implements ProcessChoice {
  @Override
  public Handler open(
      String worker, HandlerGuard guard, PrintStream err, AttemptStreams streams, Outputs outputs) {
    Map<String, String> env = new HashMap<>(Environment.ofThisProcess().toMap());
    Preparation preparation =
        new Preparation(env, sentence -> err.println("gleaner worker: " + sentence));
    settings.setup().variables().stream()
        .filter(variable -> !variable.contains("{"))
        .map(variable -> variable.split("=", 2))
        .forEach(parts -> env.put(parts[0], parts[1]));
    String folder = settings.get(JobSettings.SOFTWARE);
    Activation software = Activation.of(folder, env, preparation);
    Environment.export(software.variables());
    boolean inPlace = software.folder().equals(Software.at(folder).root());
    return next.apply(
            inPlace ? command : Software.relocate(command, folder, software.folder().toString()))
        .open(worker, guard, err, streams, outputs);
  }
}
