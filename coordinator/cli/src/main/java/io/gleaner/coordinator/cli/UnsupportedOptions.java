package io.gleaner.coordinator.cli;

import java.util.List;
import java.util.Optional;

/** The options of GNU parallel that {@code run} refuses, and what to do instead. */
final class UnsupportedOptions {
  private record Group(String names, String advice) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(
              "--latest-line --latestline --ll",
              "On a terminal, run shows each running item's last line. --line-buffer prints all lines."),
          new Group(
              "--ssh-delay --sshdelay --filter-hosts",
              "Leave it out: hosts are connected a few at a time, and those that are down are skipped."),
          new Group(
              "--transfer --transferfile --transfer-file --tf --return --trc --cleanup --basefile"
                  + " --bf --rsync-opts",
              "Use --send for a script, --send-input for an item's input, and --output for its result."),
          new Group(
              "--onall --nonall --hostgroups --hgrp --sql --sqlmaster --sqlworker --sqlandworker",
              "With --ssh, each item runs on any one of the hosts."),
          new Group(
              "--plus --rpl --parens --extensionreplace --er --basenamereplace --bnr"
                  + " --dirnamereplace --dnr --basenameextensionreplace --bner --seqreplace"
                  + " --slotreplace",
              "The placeholders are {}, {.}, {/}, {//}, {/.}, {#}, {%} and columns."),
          new Group("-i", "Use {} in the command, or name another placeholder with -I."),
          new Group("--process-slot-var", "Write NAME={%} before the command."),
          new Group(
              "--record-env --recordenv --session",
              "Leave it out: local commands inherit all exported variables and functions."),
          new Group("--nice", "Start Gleaner with nice: commands inherit its priority."),
          new Group(
              "--load --noswap --memfree --memsuspend --limit",
              "Limit the load with -j, --item-cpus, --item-memory or --rate."),
          new Group(
              "--compress-program --decompress-program",
              "Leave it out: output is kept in the Job's state folder, under XDG_STATE_HOME."),
          new Group("--retry-failed --retryfailed", "Repeat the command with --resume-failed."),
          new Group("--term-seq --termseq", "--grace sets the time between SIGTERM and SIGKILL."),
          new Group(
              "--files --output-as-files --outputasfiles --result --res",
              "Use --output for a file per item, or --results for a table or a folder per item."),
          new Group("--ctag --ctagstring --ctag-string", "Use --tag or --tagstring."),
          new Group("--shuf", "Shuffle the input with shuf."),
          new Group("--filter -E -e --eof", "Filter the input before Gleaner reads it."),
          new Group(
              "--round-robin --roundrobin --round --tee --cat --fifo --regexp --regex --shard"
                  + " --bin --group-by --groupby --remove-rec-sep --rrs --block-timeout --bt"
                  + " --arg-sep --argsep --arg-file-sep --argfilesep -s --max-chars -x --exit -l"
                  + " --show-limits --max-line-length-allowed --number-of-cpus --number-of-cores"
                  + " --number-of-sockets --number-of-threads --use-cpus-instead-of-cores"
                  + " --use-cores-instead-of-threads --use-sockets-instead-of-threads --semaphore"
                  + " --semaphore-name --semaphorename --id --semaphore-timeout --st --fg --bg --wait"
                  + " --tty -o --open-tty --tmux --tmuxpane --tmux-pane --interactive --color"
                  + " --colour --color-failed --cf --no-keep-order --total-jobs --total"
                  + " --template --tmpl --shebang --hashbang --shebang-wrap --shell-quote"
                  + " --shellquote --embed -J --profile --citation --bibtex --minversion"
                  + " --min-version -D --debug",
              ""));

  private UnsupportedOptions() {}

  /** Returns the sentence that refuses an argument that run does not know, if it is one of them. */
  static Optional<String> refusal(String argument) {
    String name =
        argument.startsWith("--")
            ? argument.replaceFirst("(?s)=.*", "")
            : argument.substring(0, Math.min(2, argument.length()));
    return GROUPS.stream()
        .filter(group -> List.of(group.names().split(" ", -1)).contains(name))
        .findFirst()
        .map(group -> "GNU parallel's %s is not supported. %s".formatted(name, group.advice()))
        .map(String::strip);
  }
}
