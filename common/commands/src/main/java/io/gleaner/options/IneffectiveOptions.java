package io.gleaner.options;

import io.gleaner.settings.ItemSetup;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Detects options of {@code run}, {@code fill} and {@code worker} that have no effect in
 * combination with the other options given.
 */
public final class IneffectiveOptions {
  private final ParseResult parsed;
  private final Settings settings;
  private final List<String> warnings = new ArrayList<>();

  private IneffectiveOptions(ParseResult parsed) {
    this.parsed = parsed;
    this.settings = SettingOptions.typed(parsed.commandSpec());
  }

  /** Returns one warning for each option on the command line that has no effect. */
  public static List<String> warnings(ParseResult parsed, Map<String, String> env) {
    IneffectiveOptions options = new IneffectiveOptions(parsed);
    options.checkServers(env);
    options.checkAttempts();
    options.checkParallelOptions();
    options.checkOthers();
    return List.copyOf(options.warnings);
  }

  private void checkServers(Map<String, String> env) {
    boolean embedded =
        !has("--broker")
            && !has("--broker-file")
            && Stream.of("GLEANER_BROKER", "GLEANER_BROKER_FILE")
                .allMatch(name -> env.getOrDefault(name, "").isEmpty());
    boolean run = parsed.commandSpec().name().equals("run");
    warn("--queue-type", embedded, "without RabbitMQ (--broker)");
    warn("--await-servers", embedded && run, "without --broker and --ledger");
    warn("--broker-file", has("--broker"), "with --broker");
    warn("--ledger-file", has("--ledger"), "with --ledger");
    warn("--image-pull-policy", !value("--on").equals("kubernetes"), "without --on kubernetes");
    warn("--keep", has("--ttl"), "with --ttl");
  }

  private void checkAttempts() {
    String attempts = has("--retries") ? value("--retries") : value("--max-attempts");
    boolean halts = has("--halt") && !value("--halt").matches("0|never.*");
    boolean once = attempts.equals("1") || (attempts.isEmpty() && halts);
    boolean pauses = value("--on-exit").contains("=wait");
    boolean neverRetried = once && !pauses && !value("--on-exit").contains("=ignore");
    warn("--retry-delay", neverRetried, "when each item has only one attempt");
    warn("--max-retry-delay", neverRetried, "when each item has only one attempt");
    warn("--speculate", once, "when each item has only one attempt");
    boolean single = has("--speculate") || has("--rate") || has("--delay");
    warn(
        "--chunk",
        single && !value("--chunk").equals("0"),
        "with --speculate, --rate or --delay, which start items one by one");
    Long tolerated = settings.getOrNull(JobSettings.TOLERATE_FAILED_ITEMS);
    Long limit = settings.getOrNull(JobSettings.MAX_FAILED_ITEMS);
    warn(
        "--tolerate-failed-items",
        tolerated != null && limit != null && tolerated > limit,
        "above --max-failed-items");
  }

  private void checkParallelOptions() {
    boolean dryRun = has("--dry-run") || has("--dryrun");
    warn("--resume", dryRun, "with --dry-run, which prints all items");
    warn("--resume-failed", dryRun, "with --dry-run, which prints all items");
    warn(
        "--env",
        value("--on").equals("kubernetes")
            && !settings.get(JobSettings.ENV).stream().allMatch(ItemSetup::isAssignment),
        "with --on kubernetes: pods do not get this shell's variables");
    warn(
        "--tmpdir",
        true,
        "in Gleaner, which keeps output under XDG_STATE_HOME. For the commands, set TMPDIR");
    warn("--compress", true, "in Gleaner, which keeps output uncompressed");
  }

  private void checkOthers() {
    warn(
        "--raw-cells",
        !value("--results").matches("(?s).*\\.[ct]sv"),
        "unless --results names a .csv or .tsv file");
    warn("--new-command", !has("--job"), "without --job, as every unnamed run is a new Job");
    // Do not warn in workers that Gleaner starts itself. They have a --uid, and always get
    // --columns if the items have columns.
    warn(
        "--columns",
        (has("--handler") || has("--handler-classpath")) && !has("--uid") && !has("--tagstring"),
        "with a stream handler or a Java handler, which gets each item whole");
  }

  private void warn(String option, boolean ineffective, String when) {
    if (ineffective && has(option)) {
      warnings.add(option + " has no effect " + when + ".");
    }
  }

  private boolean has(String option) {
    return parsed.hasMatchedOption(option);
  }

  /** Returns what was given for an option, in lower case; empty if it was not given. */
  private String value(String option) {
    OptionSpec matched = parsed.matchedOption(option);
    return matched == null
        ? ""
        : String.join(" ", matched.originalStringValues()).toLowerCase(Locale.ROOT);
  }
}
