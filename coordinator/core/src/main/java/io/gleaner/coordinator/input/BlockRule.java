package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;

/**
 * How a stream is cut into blocks of whole records.
 *
 * @param bytes the size of a block, without its header
 * @param cutAfterSize whether a block ends with the first record that exceeds {@code bytes}, rather
 *     than before it
 * @param groups the number of groups in a block, or 0 if {@code bytes} decides
 * @param groupSize the number of consecutive records that are never separated
 * @param recordEnd what a record ends with
 * @param recordStart what the next record begins with; this or {@code recordEnd} may be empty
 * @param headerLines how many lines at the beginning are repeated in every block
 */
public record BlockRule(
    int bytes,
    boolean cutAfterSize,
    int groups,
    int groupSize,
    Bytes recordEnd,
    Bytes recordStart,
    int headerLines) {}
