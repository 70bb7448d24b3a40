package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.platform.ExpectedVariables;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Handles what the command uses on this machine and a host lacks. A variable makes that host unfit.
 * A file is named once, for the first such host. Thread-safe.
 */
final class HostGaps {
  private static final String VARIABLE = "$";

  private final List<String> expected;
  private final FrontEnd frontEnd;
  private final Notices notices;
  private final Set<String> named = ConcurrentHashMap.newKeySet();

  /**
   * Takes what the command expects.
   *
   * @param inContainer whether it runs in containers, which do not get the host's variables
   */
  HostGaps(Expectations expectations, boolean inContainer, FrontEnd frontEnd, Notices notices) {
    Stream<String> variables =
        inContainer ? Stream.empty() : expectations.variables().stream().map(VARIABLE::concat);
    this.expected = Stream.concat(variables, expectations.files().stream()).toList();
    this.frontEnd = frontEnd;
    this.notices = notices;
  }

  /** Returns the names for bootstrap.sh to look up. None contains a space or a wildcard. */
  String question() {
    return String.join(" ", expected);
  }

  /**
   * Takes a host's answer, which is a part of the question. Throws a configuration error if the
   * host lacks a variable.
   */
  void report(SshHost host, String answer) {
    List<String> missing = Stream.of(answer.split(" ", -1)).filter(expected::contains).toList();
    List<String> variables =
        missing.stream().filter(it -> it.startsWith(VARIABLE)).map(it -> it.substring(1)).toList();
    if (!variables.isEmpty()) {
      throw GleanerException.configuration(
          ExpectedVariables.lackedBy(host.name(), variables).forUserOf(frontEnd));
    }
    List<String> files = missing.stream().filter(named::add).toList();
    if (!files.isEmpty()) {
      notices.say(
          "the command names %s, which %s does not have, because it does not share this machine's files. To copy a file there, keep it in this folder and %s."
              .formatted(
                  String.join(" and ", files), host.name(), frontEnd.word(Remedy.SEND_FILE)));
    }
  }
}
