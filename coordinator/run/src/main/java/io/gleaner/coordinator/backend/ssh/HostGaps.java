package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Names the variables and files that the command uses on this machine and that a host lacks. Each
 * is named once, for the first such host. Thread-safe.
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

  /** Takes a host's answer, which is a part of the question. */
  void report(SshHost host, String answer) {
    List<String> missing =
        Stream.of(answer.split(" ", -1)).filter(expected::contains).filter(named::add).toList();
    List<String> variables =
        missing.stream().filter(it -> it.startsWith(VARIABLE)).map(it -> it.substring(1)).toList();
    List<String> files = missing.stream().filter(it -> !it.startsWith(VARIABLE)).toList();
    if (!variables.isEmpty()) {
      notices.say(Expectations.aboutVariables(variables, host.name()).forUserOf(frontEnd));
    }
    if (!files.isEmpty()) {
      notices.say(
          "the command names %s, which %s does not have, because it does not share this machine's files. To copy a file there, keep it in this folder and %s."
              .formatted(
                  String.join(" and ", files), host.name(), frontEnd.word(Remedy.SEND_FILE)));
    }
  }
}
