package io.gleaner.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;

/**
 * The ways to tell whether two files or folders are the same. A checksum is enough to notice an
 * edit, and much faster than a hash in a JVM that has just started. Jobs store these digests, so
 * they must never change.
 */
public final class FileDigests {
  private static final long MAX_CODE_BYTES = 256L << 20;
  private static final long MAX_DATA_BYTES = 16L << 20;

  /** A build writes the time and its own versions into these. */
  private static final Pattern BUILD_RECORDS =
      Pattern.compile(
          "META-INF/(MANIFEST\\.MF|maven/.*|build-info\\.properties)|(.*/)?git\\.properties");

  private static final List<String> MANIFEST_KEYS =
      List.of("Main-Class", "Class-Path", "Multi-Release", "Start-Class");

  private FileDigests() {}

  /** Returns a checksum of code, by its content up to 256 MiB, and beyond that by size and time. */
  public static String ofCode(Path root) throws IOException {
    return checksum(root, MAX_CODE_BYTES, entry -> false);
  }

  /** Returns what {@link #ofCode} would for a folder with nothing but its Python modules. */
  public static String ofModules(Path root) throws IOException {
    return checksum(
        root,
        MAX_CODE_BYTES,
        entry -> entry.attributes().isRegularFile() && !entry.path().toString().endsWith(".py"));
  }

  /** Returns a checksum of data, by its content up to 16 MiB, and beyond that by size and time. */
  public static String ofData(Path root) throws IOException {
    return checksum(root, MAX_DATA_BYTES, entry -> false);
  }

  /** Returns whether a digest is that of a single file without content. */
  public static boolean isOfEmptyFile(String digest) {
    CRC32C sum = new CRC32C();
    sum.update(header("", 0));
    return digest.equals(Long.toHexString(sum.getValue()));
  }

  private static byte[] header(String name, long size) {
    return (name + "\0" + size + "\0").getBytes(UTF_8);
  }

  private static String checksum(Path root, long maxBytesRead, Predicate<FileTree.Entry> isLeftOut)
      throws IOException {
    CRC32C sum = new CRC32C();
    long read = 0;
    FileTree tree = new FileTree(root, FileTree.Policy.CODE, isLeftOut);
    for (FileTree.Entry entry = tree.next(); entry != null; entry = tree.next()) {
      if (entry.attributes().isDirectory()) {
        continue;
      }
      long size = entry.attributes().size();
      sum.update(header(entry.name(), size));
      if (read + size > maxBytesRead) {
        sum.update(entry.attributes().lastModifiedTime().toString().getBytes(UTF_8));
      } else {
        try (InputStream in = new CheckedInputStream(Files.newInputStream(entry.path()), sum)) {
          read += in.transferTo(OutputStream.nullOutputStream());
        }
      }
    }
    return Long.toHexString(sum.getValue());
  }

  /** Returns a digest of what a jar holds, which stays the same if that is packed again. */
  public static String ofJar(Path file) throws IOException {
    try (JarFile jar = new JarFile(file.toFile(), /* verify= */ false)) {
      long sum = Fingerprint.EMPTY;
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (!entry.isDirectory() && !BUILD_RECORDS.matcher(entry.getName()).matches()) {
          sum += Fingerprint.add(Fingerprint.of(Bytes.utf8(entry.getName())), entry.getCrc());
        }
      }
      Manifest manifest = Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new);
      for (String key : MANIFEST_KEYS) {
        sum =
            Fingerprint.add(
                sum, Bytes.utf8(Objects.toString(manifest.getMainAttributes().getValue(key), "")));
      }
      return Long.toHexString(sum);
    }
  }

  /**
   * Returns a digest of the names, sizes and modification times below a path, or an empty string if
   * it cannot be read. Two machines that get the same digest are taken to see the same files.
   */
  public static String signature(Path root) {
    try {
      MessageDigest digest = Sha256.newDigest();
      FileTree tree = new FileTree(root);
      for (FileTree.Entry entry = tree.next(); entry != null; entry = tree.next()) {
        BasicFileAttributes file = entry.attributes();
        String facts =
            file.isDirectory() ? "" : file.size() + " " + file.lastModifiedTime().toMillis();
        digest.update(Bytes.latin1(entry.name() + "\0" + facts + "\0").array());
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (IOException e) {
      return "";
    }
  }
}
