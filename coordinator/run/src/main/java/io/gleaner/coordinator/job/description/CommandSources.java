package io.gleaner.coordinator.job.description;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.container.Images;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.item.Bytes;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Executables;
import io.gleaner.process.Scripts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import io.gleaner.transfer.FileTree;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a Job's results depend on besides the words of its command: the variables that {@code
 * --env} names, the scripts that the command mentions, and the files that are sent.
 */
public final class CommandSources {
  /** The prefix of the names of variables. */
  public static final String VARIABLE = "--env ";

  /** The prefix of the names of container images. */
  public static final String IMAGE = "the image ";

  /** The name of the folder of software. */
  public static final String SOFTWARE = "--software";

  /** Once this much of one path has been read, its files are judged by size and time. */
  private static final long MAX_BYTES_READ = 256L << 20;

  private static final Pattern WORD_SEPARATORS = Pattern.compile("[\\s;|&()<>'\"`]+");
  private static final Pattern GENERATED = Pattern.compile("(.*/)?(__pycache__|\\.git)(/.*)?");

  private static WeakReference<@Nullable JobDescription> listedFor = new WeakReference<>(null);
  private static @Nullable SoftwareFiles listed;

  private CommandSources() {}

  /**
   * Lists a Job's software. An environment has many thousands of files, so all steps of a run share
   * one listing.
   */
  @SuppressWarnings(
      "ReferenceEquality") // A later run has an equal description, and must look again.
  public static synchronized SoftwareFiles software(JobDescription job) {
    if (listed == null || listedFor.get() != job) {
      listed = SoftwareFiles.of(Software.at(job.handler().get(JobSettings.SOFTWARE)));
      listedFor = new WeakReference<>(job);
    }
    return listed;
  }

  /**
   * Returns a digest of each source that exists here, by the name under which the user knows it.
   */
  public static Map<String, String> of(JobDescription job, Map<String, String> env) {
    HandlerSettings handler = job.handler();
    Map<String, String> sources = new TreeMap<>();
    for (String name : handler.setup().exported()) {
      sources.put(VARIABLE + name, digest(name + "=" + env.getOrDefault(name, "")));
    }
    for (String variable : handler.setup().variables()) {
      sources.put(VARIABLE + variable.split("=", 2)[0], digest(variable));
    }
    if (handler.usesContainer()) {
      Images.digestHere(handler, env)
          .ifPresent(digest -> sources.put(IMAGE + handler.get(JobSettings.CONTAINER), digest));
    }
    if (handler.hasSoftware()) {
      sources.put(SOFTWARE, software(job).digest());
    }
    if (PythonHandler.isPickled(handler.handler())) {
      // The Python package compares its code itself, and sends files that differ from run to run.
      return sources;
    }
    List<String> words = job.command().stream().map(Bytes::text).toList();
    for (String word : words) {
      addIfScript(word, sources);
      WORD_SEPARATORS.splitAsStream(word).forEach(part -> addIfScript(part, sources));
    }
    if (!handler.usesContainer() && !words.isEmpty() && words.get(0).matches("[\\w.+-]+")) {
      // Of the programs on the PATH, only scripts are likely to be the user's own.
      Executables.onPath(words.get(0), env)
          .filter(Scripts::hasInterpreterLine)
          .ifPresent(script -> add(script.toString(), sources));
    }
    PythonHandler.sourceOfHandler(handler.handler()).ifPresent(path -> add(path, sources));
    if (handler.classpath() != null) {
      List.of(handler.classpath().split(File.pathSeparator, -1)).forEach(it -> add(it, sources));
    }
    handler.send().files().forEach(path -> add(path, sources));
    return sources;
  }

  /** Returns the variables and exported bash functions that the user has named for the workers. */
  public static Map<String, String> exported(JobDescription job, Map<String, String> env) {
    Map<String, String> callers = new TreeMap<>(env);
    CallerEnvironment.restore(callers);
    List<String> names =
        job.handler().setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .flatMap(name -> Stream.of(name, "BASH_FUNC_" + name + "%%"))
            .toList();
    callers.keySet().retainAll(names);
    return callers;
  }

  /** Returns the digests of {@link #of}, and those of the files that the Python package sends. */
  public static Map<String, String> withSentFiles(JobDescription job, Map<String, String> env) {
    Map<String, String> sources = of(job, env);
    if (job.handler().usesContainer() && !Images.isFile(job.handler().get(JobSettings.CONTAINER))) {
      // Other hosts have their own copies, so a pull on this one must not cost their running work.
      sources.remove(IMAGE + job.handler().get(JobSettings.CONTAINER));
    }
    job.handler().send().files().forEach(path -> add(path, sources));
    return sources;
  }

  /**
   * Adds the file that a word names if it is a script or a program. Other files are left out,
   * because the command may be writing to them.
   */
  private static void addIfScript(String word, Map<String, String> sources) {
    try {
      Path file = Path.of(word);
      if (Scripts.isScript(file)
          || (word.contains("/") && Files.isRegularFile(file) && Files.isExecutable(file))) {
        add(word, sources);
      }
    } catch (InvalidPathException e) {
      // The word names no file.
    }
  }

  private static void add(String name, Map<String, String> sources) {
    try {
      if (!name.isEmpty() && !sources.containsKey(name)) {
        sources.put(name, checksum(Path.of(name)));
      }
    } catch (IOException | InvalidPathException e) {
      // The file is not on this machine, or a later step reports that it cannot be read.
    }
  }

  /**
   * A checksum is enough to notice an edit, and much faster than a hash in a JVM that has just
   * started.
   */
  private static String checksum(Path root) throws IOException {
    CRC32C sum = new CRC32C();
    long read = 0;
    FileTree tree = new FileTree(root);
    for (FileTree.Entry entry = tree.next(); entry != null; entry = tree.next()) {
      if (entry.attributes().isDirectory() || GENERATED.matcher(entry.name()).matches()) {
        continue;
      }
      long size = entry.attributes().size();
      sum.update((entry.name() + "\0" + size + "\0").getBytes(UTF_8));
      if (read + size > MAX_BYTES_READ) {
        sum.update(entry.attributes().lastModifiedTime().toString().getBytes(UTF_8));
      } else {
        try (InputStream in = new CheckedInputStream(Files.newInputStream(entry.path()), sum)) {
          read += in.transferTo(OutputStream.nullOutputStream());
        }
      }
    }
    return Long.toHexString(sum.getValue());
  }

  /** Hashes a variable, so that its value is not stored. */
  private static String digest(String variable) {
    return HexFormat.of().formatHex(ItemDigest.sha256(Bytes.utf8(variable)));
  }
}
