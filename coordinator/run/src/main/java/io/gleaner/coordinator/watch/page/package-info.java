/** The live web page, and the HTML report that is a single file. */
@NullMarked
package io.gleaner.coordinator.watch.page;

import org.jspecify.annotations.NullMarked;
