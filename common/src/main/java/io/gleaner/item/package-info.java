/** Work items, each some bytes and an index, and the replacement strings that stand for them. */
@NullMarked
package io.gleaner.item;

import org.jspecify.annotations.NullMarked;
