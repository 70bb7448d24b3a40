package io.gleaner.platform;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers with the programs that every Mac has. Each question is asked once, which also keeps the
 * host name the same when the Mac joins another network.
 */
public final class MacOs implements OperatingSystem {

  /** How lsof writes a backslash, or a byte that is not printable ASCII. */
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x\\p{XDigit}{2}|[\\\\bfnrt])");

  private final Path root;
  private final Map<List<String>, String> answers = new ConcurrentHashMap<>();
  private final String pid = Long.toString(ProcessHandle.current().pid());

  /** Creates a system whose programs are in {@code bin} and {@code usr} below this folder. */
  public MacOs(Path root) {
    this.root = root;
  }

  @Override
  public Optional<String> hostName() {
    return ask("bin/hostname").lines().findFirst();
  }

  @Override
  public OptionalLong memoryBytes() {
    return KernelFiles.number(ask("usr/sbin/sysctl", "-n", "hw.memsize"));
  }

  @Override
  public Optional<Path> nameOf(int descriptor) {
    if (!Files.isRegularFile(Path.of("/dev/fd/" + descriptor))) {
      return Optional.empty();
    }
    return ask("usr/sbin/lsof", "-a", "-p", pid, "-d", Integer.toString(descriptor), "-Fn")
        .lines()
        .filter(line -> line.startsWith("n/"))
        .map(line -> Path.of(unescape(line.substring(1))))
        .findFirst();
  }

  /** Uses the file's name, because opening /dev/fd/N only duplicates the descriptor. */
  @Override
  public Optional<Path> pathToReopen(int descriptor) {
    return nameOf(descriptor);
  }

  /** Returns true, because only a system call could tell. */
  @Override
  public boolean mayAppend(int descriptor) {
    return true;
  }

  @Override
  public WakeLock keepAwake() {
    try {
      return program(List.of("usr/bin/caffeinate", "-i", "-w", pid)).start()::destroy;
    } catch (IOException missing) {
      // Sleep delays the work, but loses none of it.
      return () -> {};
    }
  }

  /** Returns the text that lsof means by a name in its output. */
  static String unescape(String name) {
    String bytes =
        ESCAPE
            .matcher(name)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    escape.group(1).startsWith("x")
                        ? Character.toString(HexFormat.fromHexDigits(escape.group(1).substring(1)))
                        : escape.group().translateEscapes()));
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }

  /**
   * Returns a command's output with one character for each byte, or an empty text if it cannot run.
   */
  private String ask(String... command) {
    return answers.computeIfAbsent(
        List.of(command),
        words ->
            ShortProgram.of(program(words), Duration.ofSeconds(30))
                .uninterruptible()
                .run()
                .output()
                .latin1());
  }

  private ProcessBuilder program(List<String> command) {
    List<String> words = new ArrayList<>(command);
    words.set(0, root.resolve(words.get(0)).toString());
    ProcessBuilder builder = new ProcessBuilder(words).redirectError(Redirect.DISCARD);
    builder.environment().clear();
    return builder;
  }
}
