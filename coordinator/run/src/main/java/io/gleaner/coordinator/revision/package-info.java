/**
 * Takes a named Job from one version of its list to the next: reads the records, the list and the
 * files for the planner, and writes what it has decided.
 *
 * <p>The files that an item names without declaring them are recorded when the item ends. These
 * rules decide which of them count as its inputs:
 *
 * <ul>
 *   <li>A file that the item has written is not an input, unless the item has no other input and so
 *       edits the file in place. A file that several items write does not count, and neither does a
 *       {@code .log} that the command writes.
 *   <li>A folder, or the matches of a wildcard, count up to 1,000 entries. If the item writes into
 *       its folder, only the files that were there before count. A folder does not count if several
 *       items write into it, or if the command also names a file in it after the item.
 * </ul>
 *
 * <p>An input that no run has recorded is judged once by its modification time. It has changed if
 * it is newer than the item's output or, if no output is declared, than the start of the attempt.
 *
 * <p>Without {@code --refresh}, {@code --new-command} stores a fingerprint of each item's
 * differences. The user is not asked about the item again while those differences stay the same.
 */
@NullMarked
package io.gleaner.coordinator.revision;

import org.jspecify.annotations.NullMarked;
