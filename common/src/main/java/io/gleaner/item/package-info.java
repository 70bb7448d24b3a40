/**
 * Work items, which consist of an index and some bytes, and the placeholders such as {@code {}}
 * that insert an item into a command.
 */
@NullMarked
package io.gleaner.item;

import org.jspecify.annotations.NullMarked;
