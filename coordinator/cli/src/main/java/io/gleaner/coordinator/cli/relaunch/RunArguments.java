package io.gleaner.coordinator.cli.relaunch;

import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The arguments of {@code gleaner run} in the form in which another process can be given them. In
 * the strings, each character stands for one byte.
 *
 * @param options the words before the command
 * @param command the command and the sources of items that follow it
 */
record RunArguments(List<String> options, List<String> command) {
  /** Matches a URI with a password or a query, in which a secret may be. */
  private static final Pattern SECRET = Pattern.compile("://([^/@]*@|[^?]*\\?)");

  /** The options that locate the servers. Another process gets these from its environment. */
  private static final Set<String> SERVERS =
      Set.of("--broker", "--ledger", "--broker-file", "--ledger-file");

  /** The options that say how one process was started, which are not passed on. */
  private static final Pattern OF_ONE_PROCESS =
      Pattern.compile(
          "--(client(-slots|-ends)?|detach|kept-input|restarted|handover|default-name)(=.*)?",
          Pattern.DOTALL);

  /** Returns the arguments of the run that this process was started with. */
  static RunArguments of(CommandSpec run) {
    List<String> given = run.commandLine().getParseResult().originalArgs();
    List<String> own = given.subList(given.indexOf("run") + 1, given.size());
    int commandWords =
        run.positionalParameters().stream().mapToInt(it -> it.originalStringValues().size()).sum();
    return of(RawArguments.last(own).stream().map(Bytes::latin1).toList(), commandWords);
  }

  /** Splits the words, of which the last {@code commandWords} are not options. */
  static RunArguments of(List<String> words, int commandWords) {
    int end = words.size() - commandWords;
    List<String> options = new ArrayList<>();
    for (int i = 0; i < end; i++) {
      String word = words.get(i);
      if (SERVERS.contains(word)) {
        i++;
      } else if (!SERVERS.contains(word.split("=", 2)[0])
          && !OF_ONE_PROCESS.matcher(word).matches()) {
        options.add(word);
      }
    }
    return new RunArguments(options, words.subList(end, words.size()));
  }

  /** Returns whether a text holds a URI that may hold a password. */
  static boolean hasSecret(String text) {
    return SECRET.matcher(text).find();
  }

  boolean hasSecretOption() {
    return options.stream().anyMatch(RunArguments::hasSecret);
  }

  /**
   * Returns a copy without the choices about finished items, which a refresh has already carried
   * out.
   */
  RunArguments withoutChoices() {
    List<String> kept = new ArrayList<>(options);
    for (int at; (at = kept.indexOf("--redo")) >= 0; ) {
      kept.subList(at, at + 2).clear();
    }
    kept.removeIf(word -> word.matches("--(redo|redo-all|new-command)(=.*)?"));
    return new RunArguments(kept, command);
  }

  /** Returns a copy with another option, which must be a single word, in front. */
  RunArguments with(String option) {
    return new RunArguments(
        Stream.concat(Stream.of(Bytes.utf8(option).latin1()), options.stream()).toList(), command);
  }

  /**
   * Returns a copy that reads standard input in place of a pipe such as {@code /dev/fd/63}, which
   * only this process can open.
   */
  RunArguments readingStandardInputFor(String pipe) {
    String name = Bytes.utf8(pipe).latin1();
    Pattern naming = Pattern.compile("(|--(items|arg-file|csv)=|-[^-]*a=?)" + Pattern.quote(name));
    List<String> changed = new ArrayList<>(options);
    for (int i = 0; i < changed.size(); i++) {
      String word = changed.get(i);
      if (naming.matcher(word).matches()) {
        changed.set(i, word.substring(0, word.length() - name.length()) + "-");
        return new RunArguments(changed, command);
      }
    }
    List<String> words = new ArrayList<>(command);
    int last = words.size() - 1;
    if (last > 0 && words.get(last).equals(name) && words.get(last - 1).startsWith("::::")) {
      words.set(last, "-");
    }
    return new RunArguments(options, words);
  }

  /** Returns all the words. */
  List<Bytes> words() {
    return Stream.concat(options.stream(), command.stream()).map(Bytes::latin1).toList();
  }
}
