package io.gleaner.transfer;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Walks a file, or a folder with everything in it, in the order of the names. It follows symbolic
 * links. Inside a folder it leaves out broken links, links to an enclosing folder, and anything
 * that is neither a file nor a folder.
 */
public final class FileTree {
  private final Deque<Entry> pending = new ArrayDeque<>();

  /** Starts a walk. Throws if the root is missing, or is neither a file nor a folder. */
  public FileTree(Path root) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(root, BasicFileAttributes.class);
    if (attributes.isOther()) {
      throw new FileSystemException(root.toString(), null, "it is neither a file nor a folder");
    }
    pending.push(new Entry(root, "", attributes, null));
  }

  /** Returns the next entry, or null at the end. A folder comes before its contents. */
  public @Nullable Entry next() throws IOException {
    Entry entry = pending.poll();
    if (entry != null && entry.attributes().isDirectory()) {
      for (Path child : childrenInReverse(entry.path())) {
        add(child, entry);
      }
    }
    return entry;
  }

  private static List<Path> childrenInReverse(Path folder) throws IOException {
    List<Path> children = new ArrayList<>();
    try (DirectoryStream<Path> listing = Files.newDirectoryStream(folder)) {
      listing.forEach(children::add);
    } catch (DirectoryIteratorException e) {
      throw new IOException(e.getMessage(), e);
    }
    children.sort(Comparator.reverseOrder());
    return children;
  }

  private void add(Path child, Entry folder) throws IOException {
    if (Files.isSymbolicLink(child) && !Files.exists(child)) {
      return;
    }
    BasicFileAttributes attributes = Files.readAttributes(child, BasicFileAttributes.class);
    for (Entry outer = folder; outer != null; outer = outer.parent()) {
      if (attributes.isDirectory()
          && Objects.equals(outer.attributes().fileKey(), attributes.fileKey())) {
        return;
      }
    }
    if (!attributes.isOther()) {
      String path = RawPath.name(child).latin1();
      String name = path.substring(path.lastIndexOf('/') + 1);
      pending.push(
          new Entry(
              child,
              folder.name().isEmpty() ? name : folder.name() + "/" + name,
              attributes,
              folder));
    }
  }

  /**
   * Returns a digest of the names, sizes and modification times below a path, or an empty string if
   * it cannot be read. Two machines that get the same digest are taken to see the same files.
   */
  public static String signature(Path root) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      FileTree tree = new FileTree(root);
      for (Entry entry = tree.next(); entry != null; entry = tree.next()) {
        BasicFileAttributes file = entry.attributes();
        String facts =
            file.isDirectory() ? "" : file.size() + " " + file.lastModifiedTime().toMillis();
        digest.update(Bytes.latin1(entry.name() + "\0" + facts + "\0").array());
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (IOException e) {
      return "";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * A file or a folder.
   *
   * @param name its path below the root, with one character per byte; empty for the root itself
   * @param parent the folder that it was found in, or null for the root
   */
  public record Entry(
      Path path, String name, BasicFileAttributes attributes, @Nullable Entry parent) {}
}
