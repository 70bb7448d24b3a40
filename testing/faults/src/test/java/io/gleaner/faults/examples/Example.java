package io.gleaner.faults.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command line that people are shown.
 *
 * @param where the name of the page
 * @param line as it stands there; what was continued is one line
 */
record Example(String where, String line) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w+)\n(.*?)^```$");
  private static final int INTERRUPTED = 130;
  private static final Pattern EXIT_CODE = Pattern.compile("# .*exit code (\\d+)");

  /** What this machine need not have. Other tests run these. */
  private static final Map<Pattern, String> ELSEWHERE =
      Map.ofEntries(
          Map.entry(
              Pattern.compile("\\bdocker |^packaging/images/build|^compose/|^exit "),
              "containers: ComposeE2E"),
          Map.entry(
              Pattern.compile("\\bkubectl |^k8s-manifests/|--on kubernetes| cached$"),
              "a cluster: PagesE2E, LauncherE2E"),
          Map.entry(
              Pattern.compile("\\$BROKER_URL|^python3 publish\\.py "),
              "the producers' login of a deployment: PagesE2E"),
          Map.entry(
              Pattern.compile("^set -e$|^git .*\\$GLEANER_|^gleaner/k8s-manifests/|^test -s "),
              "a pipeline on a cluster: PlatformE2E"),
          Map.entry(Pattern.compile(" --from-queue "), "a producer's queue: FromQueueServersIT"),
          Map.entry(Pattern.compile(" --container "), "a container engine: ContainerContractE2E"),
          Map.entry(Pattern.compile("--on slurm"), "a Slurm cluster: SlurmE2E"),
          Map.entry(Pattern.compile("^mvn |^\\./mvnw |^\\.ci/|^testing/"), "the build itself"),
          Map.entry(
              Pattern.compile(
                  "^packaging/distribution/|^sh install |^python/build-wheel|^pip install "),
              "a release: ReleaseE2E"),
          Map.entry(Pattern.compile("^packaging/maven/"), "a Maven release: MavenReleaseE2E"),
          Map.entry(Pattern.compile(" --ssh(-file)? | -S "), "SSH hosts: SshE2E"),
          Map.entry(Pattern.compile(" lookup\\.(sh|py)\\b"), "a web service: test_web_services.py"),
          Map.entry(Pattern.compile("\\b[Bb]ackfill\\b"), "a database: BackfillE2E"),
          Map.entry(
              Pattern.compile("\\bgleaner monitor\\b"), "runs until it is stopped: MonitorE2E"),
          Map.entry(Pattern.compile("^rabbitmqctl "), "an administrator's"));

  /** The lines of the shell blocks of a page, block by block. */
  static List<List<Example>> ofPage(Path page) throws IOException {
    List<List<Example>> blocks = new ArrayList<>();
    Matcher block = BLOCK.matcher(Files.readString(page));
    while (block.find()) {
      if (block.group(1).equals("sh") && !block.group(2).startsWith("while ")) {
        String whole = block.group(2).replaceAll("\\\\\n\\s*", "");
        String name = ExampleFolder.ROOT.relativize(page).toString();
        blocks.add(whole.lines().filter(l -> !l.isBlank()).map(l -> new Example(name, l)).toList());
      }
    }
    return blocks;
  }

  /** The block of a page in another language whose text has a word in it: a file of an example. */
  static String file(Path page, String language, String word) throws IOException {
    Matcher block = BLOCK.matcher(Files.readString(page));
    while (block.find()) {
      if (block.group(1).equals(language) && block.group(2).contains(word)) {
        return block.group(2);
      }
    }
    throw new AssertionError("%s has no %s with %s".formatted(page, language, word));
  }

  /** The examples in a command's help, none of which may be broken into two lines. */
  static List<Example> ofHelp(String page, String help) {
    List<Example> examples = new ArrayList<>();
    String part = help.substring(help.lastIndexOf("\nExample"));
    for (String line : part.lines().skip(2).takeWhile(line -> !line.isBlank()).toList()) {
      if (!line.startsWith("  ")) {
        throw new AssertionError(page + " breaks an example in two before " + line);
      }
      examples.add(new Example(page, line.strip()));
    }
    return examples;
  }

  /** What the line must end with: 0, if it does not watch and its comment names no other code. */
  int exitCode() {
    if (essence().endsWith(" -w")) {
      return INTERRUPTED;
    }
    Matcher said = EXIT_CODE.matcher(line);
    return said.find() ? Integer.parseInt(said.group(1)) : 0;
  }

  /** Why it is not run here; empty if it is. */
  Optional<String> elsewhere() {
    return ELSEWHERE.entrySet().stream()
        .filter(kind -> kind.getKey().matcher(line).find())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Returns the line without its comment, a final ampersand and the path of the program. */
  String essence() {
    return line.replaceAll("\\s+(&\\s*)?(# .*)?$", "").replace("./gleaner ", "gleaner ");
  }
}
