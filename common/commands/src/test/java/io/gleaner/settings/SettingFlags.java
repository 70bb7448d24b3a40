package io.gleaner.settings;

import io.gleaner.options.SettingOptions;
import java.util.List;
import picocli.CommandLine;

/** Parses the flags of any settings, for the tests of modules that have no command line. */
public final class SettingFlags extends SettingOptions {

  private SettingFlags() {
    super(setting -> true);
  }

  public static Settings parse(List<String> flags) {
    return CommandLine.populateCommand(new SettingFlags(), flags.toArray(String[]::new)).values();
  }
}
