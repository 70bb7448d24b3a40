package io.gleaner.benchmark.contender;

import java.nio.file.Path;

/**
 * A version of Gleaner that has been built with Maven.
 *
 * @param name the version's name in the report
 */
public record Checkout(String name, Path root) {
  /** Returns the launcher of the assembled distribution. */
  public Path program() {
    return root.resolve("packaging/distribution/target/gleaner/bin/gleaner");
  }

  /** Returns the class path of the assembled distribution. */
  String libraries() {
    return program().resolveSibling("../lib") + "/*";
  }

  Path pythonSources() {
    return root.resolve("python/src");
  }
}
