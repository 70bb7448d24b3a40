package io.gleaner.benchmark.report;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The last section of the report, which describes each machine once and gives it a number. */
final class MachineTable {
  static final String HEADING = "## Machines\n";

  private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+) \\| (.*) \\|$");

  private final Map<Integer, String> machines = new TreeMap<>();

  /** Reads a page's table, without the machines that none of the given sections refers to. */
  MachineTable(String page, String sections) {
    int start = page.indexOf(HEADING);
    ROW.matcher(start < 0 ? "" : page.substring(start))
        .results()
        .forEach(row -> machines.put(Integer.valueOf(row.group(1)), row.group(2)));
    machines.keySet().removeIf(number -> !sections.contains(link(number)));
  }

  /** Returns the link by which a section refers to a machine, and adds the machine if it is new. */
  String register(String machine) {
    for (Map.Entry<Integer, String> known : machines.entrySet()) {
      if (known.getValue().equals(machine)) {
        return link(known.getKey());
      }
    }
    int number = 1;
    while (machines.containsKey(number)) {
      number++;
    }
    machines.put(number, machine);
    return link(number);
  }

  String section() {
    return machines.entrySet().stream()
        .map(machine -> "| " + machine.getKey() + " | " + machine.getValue() + " |\n")
        .collect(
            Collectors.joining(
                "", HEADING + "\n| Machine | Hardware and software |\n|---|---|\n", ""));
  }

  private static String link(int number) {
    return "[Machine " + number + "](#machines)";
  }
}
