package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of a page of the manual. */
record Page(String name, List<String> blocks) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\n(.*?)^```$");

  static Page read(String name) throws IOException {
    String text = Files.readString(Path.of("../../docs", name));
    return new Page(name, BLOCK.matcher(text).results().map(found -> found.group(1)).toList());
  }

  /** Returns the only block that contains these words. */
  String block(String words) {
    List<String> found = blocks.stream().filter(block -> block.contains(words)).toList();
    assertThat(found).as("the blocks of %s with '%s'", name, words).hasSize(1);
    return found.get(0);
  }

  /** Returns the only block that begins with these words. */
  String blockStartingWith(String words) {
    return new Page(name, blocks.stream().filter(block -> block.startsWith(words)).toList())
        .block(words);
  }
}
