package io.gleaner.faults.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** The entry point of {@code testing/soak}. */
public final class SoakMain {
  private SoakMain() {}

  public static void main(String[] arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    boolean person = words.remove("--person");
    System.exit(
        new CommandLine(person ? new PersonCommand() : new SoakCommand())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(words.toArray(String[]::new)));
  }
}
