package io.gleaner.coordinator.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.jvm.TestJvm;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * A private copy of what a release stored, as recorded by {@code .ci/fixtures/record}, and the
 * current Gleaner to open it with.
 */
final class Fixture implements AutoCloseable {
  private static final Path RECORDINGS = Path.of("src/test/resources/stored-jobs");

  // Both are replaced by texts of the same length, which keeps Redis' files and all offsets valid.
  private static final String RECORDED_ROOT = "/tmp/gleaner-fixture";
  private static final String RECORDED_SUFFIX = "fixture0";

  /** An upgrade does not restart a configured Redis, so the Jobs must not take it for restarted. */
  private static final String KEEP_RUN_ID =
      "EVAL \"local id = redis.call('INFO', 'server'):match('run_id:(%x+)') for _, key in"
          + " ipairs(redis.call('KEYS', 'gleaner:*:job')) do redis.call('HSET', key, 'runId', id)"
          + " end return 1\" 0";

  private static final String NOTE_TITLE = "gleaner-note ";

  /** The launcher of a finished build, if there is one. Its class archives halve each start. */
  private static final String PROGRAM = System.getProperty("gleaner.prebuilt", "");

  private final String suffix = UUID.randomUUID().toString().substring(0, 8);
  final Path root = Path.of("/tmp/glean-u-" + suffix.substring(1));
  final Map<String, String> env = new HashMap<>(System.getenv());

  /** Unpacks a release's recording on {@code embedded} or on configured {@code servers}. */
  Fixture(String release, String backend) throws IOException {
    env.keySet().removeIf(name -> name.startsWith("GLEANER_"));
    env.put("XDG_STATE_HOME", root.resolve("state").toString());
    Files.createDirectory(root);
    Path home = PROGRAM.isEmpty() ? distribution() : Path.of(PROGRAM, "../..").normalize();
    env.put("GLEANER_HOME", home.toString());
    env.put(
        "GLEANER_JAVA_FLAGS",
        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED");
    Path archive = archive(release, backend);
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String name =
            entry
                .getName()
                .replace(commandName(RECORDED_ROOT), commandName(root.toString()))
                .replace(
                    workName(RECORDED_ROOT, RECORDED_ROOT + "/work"),
                    workName(root.toString(), System.getProperty("user.dir")));
        Path file = root.resolve(relocated(name));
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.writeString(
              file, relocatedContent(file, new String(zip.readAllBytes(), ISO_8859_1)), ISO_8859_1);
        }
      }
    }
  }

  /** Returns the archive of a release's recording. */
  static Path archive(String release, String backend) {
    return RECORDINGS.resolve(release + "-" + backend + ".zip");
  }

  /**
   * Returns the names of the recorded releases that match {@code -Dgleaner.releases}, or of all.
   */
  static List<String> releases() throws IOException {
    try (Stream<Path> files = Files.list(RECORDINGS)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith("-embedded.zip"))
          .map(name -> name.replace("-embedded.zip", ""))
          .filter(name -> name.matches(System.getProperty("gleaner.releases", ".*")))
          .sorted()
          .toList();
    }
  }

  /** Release 0.2.0 (2026-12-29) named a checkpoint after its command, which contains the root. */
  private static String commandName(String root) {
    byte[] command = ("sh\0" + root + "/work/steps\0{}\0").getBytes(UTF_8);
    return Long.toHexString(UUID.nameUUIDFromBytes(command).getMostSignificantBits());
  }

  /** Since 0.3.0, a checkpoint's name ends in a fingerprint of its command and working folder. */
  private static String workName(String root, String folder) {
    long command = Fingerprint.of(Bytes.utf8(commandName(root)));
    Path fromCheckpoints = Path.of(root, "work").relativize(Path.of(folder));
    return Long.toHexString(Fingerprint.add(command, Bytes.utf8(fromCheckpoints.toString())));
  }

  /** Since 0.4.0, a note begins with a line that has the CRC-32C of the rest. */
  private String relocatedContent(Path file, String text) {
    boolean hasChecksum = text.startsWith(NOTE_TITLE);
    // A Job resumes only in the folder where it began, and a JVM cannot change its own.
    String content =
        String.valueOf(file.getFileName()).startsWith("folder-")
            ? System.getProperty("user.dir")
            : relocated(hasChecksum ? text.substring(text.indexOf('\n') + 1) : text);
    if (String.valueOf(file.getFileName()).startsWith("sources-")) {
      // The names of sources are URL-encoded, and those in the working folder are relative.
      content =
          content
              .replace(encoded(RECORDED_ROOT), encoded(root.toString()))
              .replace(encoded("the file item"), encoded("the file " + root.resolve("work/item")));
    }
    CRC32C checksum = new CRC32C();
    checksum.update(content.getBytes(ISO_8859_1));
    return hasChecksum ? "%s%08x\n%s".formatted(NOTE_TITLE, checksum.getValue(), content) : content;
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, UTF_8);
  }

  private String relocated(String text) {
    return text.replace(RECORDED_ROOT, root.toString()).replace(RECORDED_SUFFIX, suffix);
  }

  /** Starts the configured Redis of the recording. The caller closes it. */
  InstalledRedis startRedis() {
    InstalledRedis redis = InstalledRedis.start("--dir", root.resolve("ledger").toString());
    try {
      assertThat(redis.tell(KEEP_RUN_ID)).isEqualTo(":1");
      return redis;
    } catch (RuntimeException | AssertionError e) {
      redis.close();
      throw e;
    }
  }

  /** Returns the name that a recorded Job, such as {@code failed}, has in this copy. */
  String job(String scenario) {
    return scenario + "-" + suffix;
  }

  Path file(String name) {
    return root.resolve("work").resolve(name);
  }

  /** Returns the items for which a Job's command was started, by any release. */
  List<String> started(String scenario) throws IOException {
    return Files.readAllLines(file(job(scenario) + ".started"));
  }

  /** Adds a stamp about the attempt that did an item, as 0.7.0 did for a failure in its pipe. */
  void stampAttempt(String scenario, String item, long subject) throws IOException {
    Path folder = root.resolve("state/gleaner/jobs/" + job(scenario));
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "results-*[0-9a-f]")) {
      for (Path log : logs) {
        String name = String.valueOf(log.getFileName()).replace("results-", "stamps-");
        for (String line : Files.readAllLines(log)) {
          JsonNode result = new JsonMapper().readTree(line);
          if (result.path("item").asText().equals(item)) {
            new StampJournal(folder.resolve(name))
                .add(
                    result.path("index").asLong(),
                    subject,
                    result.path("startedAtMillis").asLong());
          }
        }
      }
    }
  }

  /** Lets the items succeed that failed or hung during the recording. */
  void repair() throws IOException {
    Files.createFile(file("repaired"));
  }

  /**
   * Runs a command line in this JVM, with empty standard input, and checks its exit code. In the
   * line, {@code %name} is a recorded Job and {@code ./name} a file of the recording.
   */
  Output gleaner(int exitCode, String line) {
    return gleaner(Set.of(exitCode), line);
  }

  /** Runs a command line that may end with any of these exit codes. */
  Output gleaner(Set<Integer> exitCodes, String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CliContext context =
        new CliContext(
            env, new ByteArrayInputStream(new byte[0]), out, new PrintStream(err, true, UTF_8));
    int code = GleanerMain.run(words(line).toArray(String[]::new), context);
    assertThat(code).as("gleaner %s%n%s", line, err.toString(UTF_8)).isIn(exitCodes);
    return new Output(out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Starts a command line as a process, whose output goes to the file {@code log}. */
  Process start(String line, Path log) throws IOException {
    List<String> command = new ArrayList<>(PROGRAM.isEmpty() ? java(line) : List.of(PROGRAM));
    command.addAll(words(line));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().clear();
    builder.environment().putAll(env);
    return builder.start();
  }

  private static List<String> java(String line) {
    return TestJvm.command(
        line.startsWith("worker")
            ? "io.gleaner.worker.cli.WorkerMain"
            : GleanerMain.class.getName());
  }

  /** Makes a folder in which a coordinator finds the worker of this build. */
  private Path distribution() throws IOException {
    Path home = root.resolve("distribution");
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    Path jar = Files.createDirectories(home.resolve("lib")).resolve("gleaner-worker-0.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return home;
  }

  private List<String> words(String line) {
    return Stream.of(line.split(" ", -1))
        .map(word -> word.startsWith("./") ? file(word.substring(2)).toString() : word)
        .map(word -> word.replaceFirst("%([a-z-]+)", "$1-" + suffix))
        .toList();
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** What a command wrote to standard output and to standard error. */
  record Output(String out, String err) {}
}
