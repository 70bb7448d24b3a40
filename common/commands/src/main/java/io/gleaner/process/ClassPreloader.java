package io.gleaner.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads a list of classes while Java records an AOT cache. A cache holds only what a single process
 * has loaded, and no single run needs all common classes.
 */
public final class ClassPreloader {
  private ClassPreloader() {}

  /**
   * Loads the classes in the file that the system property {@code gleaner.preload} names, if it is
   * set. The file has the format of {@code -XX:SharedClassListFile}, without ids.
   */
  public static void loadIfRequested() {
    String list = System.getProperty("gleaner.preload");
    if (list == null) {
      return;
    }
    try {
      for (String line : Files.readAllLines(Path.of(list))) {
        if (!line.startsWith("@")) {
          load(line.replace('/', '.'));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void load(String name) {
    try {
      Class.forName(name, false, ClassLoader.getSystemClassLoader());
    } catch (ClassNotFoundException | LinkageError expected) {
      // The list also names generated classes, and classes that need an optional library.
    }
  }
}
