package io.gleaner.faults.judge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A small project and the command that runs it. A resource holds several projects in this format,
 * and text before the first one is a comment:
 *
 * <pre>
 * === name
 * cron$ a line of Bash that precedes the command in every run but the first
 * $ a line of Bash, in which run stands for gleaner run --job NAME --refresh
 * --- path/of/a/file
 * its content; a file that begins with #! is executable
 * --- path/of/another/file (unused)
 * a file that nothing reads, and whose edit must go unnoticed
 * </pre>
 *
 * @param traced whether the judge edits the files that the command reads
 */
record Project(String name, boolean traced, String script, String cronScript, List<File> files) {
  private static final String UNUSED = " (unused)";

  record File(String path, String content, boolean unused) {}

  static List<Project> all() {
    return Stream.concat(
            Stream.of("shell", "python", "r", "perl", "javascript")
                .flatMap(language -> read(language + ".txt", true)),
            read("quiet.txt", false))
        .toList();
  }

  static String resource(String name) {
    try (InputStream in = Objects.requireNonNull(Project.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<Project> read(String resource, boolean traced) {
    return split(resource(resource), "===").skip(1).map(text -> parse(text, traced));
  }

  private static Project parse(String text, boolean traced) {
    List<String> header = split(text, "---").findFirst().orElseThrow().lines().toList();
    return new Project(
        header.get(0),
        traced,
        linesAfter("$ ", header),
        linesAfter("cron$ ", header),
        split(text, "---").skip(1).map(Project::parseFile).toList());
  }

  private static File parseFile(String text) {
    int end = text.indexOf('\n');
    String title = text.substring(0, end);
    String content = text.substring(end + 1).stripTrailing() + "\n";
    return new File(title.replace(UNUSED, ""), content, title.endsWith(UNUSED));
  }

  private static Stream<String> split(String text, String marker) {
    return Pattern.compile("(?m)^" + marker + " ").splitAsStream(text);
  }

  private static String linesAfter(String prompt, List<String> header) {
    return header.stream()
        .filter(line -> line.startsWith(prompt))
        .map(line -> line.substring(prompt.length()) + "\n")
        .collect(joining());
  }
}
