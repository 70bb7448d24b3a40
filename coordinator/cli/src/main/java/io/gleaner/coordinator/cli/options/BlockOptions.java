package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.input.InputNotices;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that cut the input into blocks for the command's standard input. */
public final class BlockOptions {
  private static final int DEFAULT_BYTES = 1 << 20;

  /**
   * Into how many blocks for each slot {@code --pipepart} cuts a small file, as in GNU parallel.
   */
  private static final int DEFAULT_BLOCKS_PER_SLOT = 10;

  private static final Pattern BLOCKS_PER_SLOT = Pattern.compile("-[1-9][0-9]{0,5}");
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,15}(?:\\.[0-9]{1,9})?)(?:([kmgKMG])(i?)[bB]?)?");

  @Option(
      names = "--pipe",
      description =
          "Cut the input into blocks of whole lines, and write each block to a command's standard"
              + " input. With -N K, a block has K lines.")
  private boolean pipe;

  @Option(names = "--spreadstdin", hidden = true, description = "The same as --pipe.")
  private boolean pipeAlias;

  @Option(
      names = {"--pipepart", "--pipe-part"},
      hidden = true,
      description =
          "Like --pipe, but a block is slightly larger than the block size instead of slightly smaller. By default, the block size depends on how many commands run at once.")
  private boolean pipePart;

  @Option(
      names = "--block",
      paramLabel = "SIZE",
      description = "The size of a block of --pipe, such as 64K; at most 8M. Default: 1M.")
  private @Nullable String size;

  @Option(
      names = {"--block-size", "--blocksize"},
      paramLabel = "SIZE",
      hidden = true,
      description = "The same as --block.")
  private @Nullable String sizeAlias;

  @Option(
      names = "--recstart",
      paramLabel = "TEXT",
      hidden = true,
      description =
          "With --pipe, the text with which each record begins. A block holds whole records.")
  private @Nullable String recordStart;

  @Option(
      names = "--recend",
      paramLabel = "TEXT",
      hidden = true,
      description =
          "With --pipe, the text with which each record ends. Default: the end of a line. If you give only --recstart, a record ends where the next one begins.")
  private @Nullable String recordEnd;

  boolean enabled() {
    return pipe || pipeAlias || pipePart;
  }

  /** Refuses options that have no effect or cannot be followed. */
  void check() {
    require(
        enabled() || (givenSize() == null && recordStart == null && recordEnd == null),
        "--block, --recstart and --recend describe the blocks of --pipe: add --pipe.");
    require(
        recordEnd == null || !recordEnd.isEmpty() || recordStart().size() > 0,
        "--recend '' is not supported: a block always consists of whole records.");
  }

  /** Returns true if the size of a block depends on the parallelism. */
  boolean dependsOnSlots() {
    String given = givenSize();
    return given == null ? pipePart : BLOCKS_PER_SLOT.matcher(given).matches();
  }

  /** GNU parallel ends a block before the given size with --pipe, and after it with --pipepart. */
  boolean cutsAfterSize() {
    return pipePart;
  }

  /**
   * Returns the size of a block, which is at most {@code limit}.
   *
   * @param inputBytes the size of the input, or -1 if it is not a regular file
   */
  int size(long inputBytes, int slots, int limit, InputNotices notices) {
    String given = givenSize();
    if (given == null) {
      long bytes =
          pipePart && inputBytes >= 0
              ? share(inputBytes, (long) slots * DEFAULT_BLOCKS_PER_SLOT)
              : DEFAULT_BYTES;
      return (int) Math.min(bytes, Math.min(DEFAULT_BYTES, limit));
    }
    require(
        !dependsOnSlots() || inputBytes >= 0,
        "--block %s divides a file among the slots: name a regular file with -a.".formatted(given));
    long bytes =
        dependsOnSlots() ? share(inputBytes, slots * -Long.parseLong(given)) : parse(given);
    if (bytes > limit && (inputBytes < 0 || inputBytes > limit)) {
      notices.add(
          "block size",
          "blocks have at most %s bytes, the limit for an item, although --block %s asks for more."
              .formatted(limit, given));
    }
    return (int) Math.min(bytes, limit);
  }

  Bytes recordStart() {
    return recordStart == null ? Bytes.EMPTY : BackslashEscapes.decode(recordStart);
  }

  /** As in GNU parallel, --recstart alone cuts wherever its text occurs. */
  Bytes recordEnd(Bytes delimiter) {
    if (recordEnd != null) {
      return BackslashEscapes.decode(recordEnd);
    }
    return recordStart().size() > 0 ? Bytes.EMPTY : delimiter;
  }

  private @Nullable String givenSize() {
    return size != null ? size : sizeAlias;
  }

  private static long share(long bytes, long blocks) {
    return Math.max(1, (bytes + blocks - 1) / blocks);
  }

  /** As in GNU parallel, k, m and g are powers of 1000, and K, M and G are powers of 1024. */
  private static long parse(String text) {
    Matcher parts = SIZE.matcher(text);
    double bytes = parts.matches() ? Double.parseDouble(parts.group(1)) : 0;
    if (bytes > 0 && parts.group(2) != null) {
      String unit = parts.group(2);
      boolean binary = Character.isUpperCase(unit.charAt(0)) || !parts.group(3).isEmpty();
      bytes *= Math.pow(binary ? 1024 : 1000, "kmg".indexOf(unit.toLowerCase(Locale.ROOT)) + 1);
    }
    if (bytes < 1) {
      throw GleanerException.configuration(
          "--block takes a size such as 500, 64K or 1M, not '%s'.".formatted(text));
    }
    return (long) bytes;
  }
}
