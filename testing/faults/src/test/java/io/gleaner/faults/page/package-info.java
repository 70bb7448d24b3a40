/** Tests the web page in a real browser. */
@NullMarked
package io.gleaner.faults.page;

import org.jspecify.annotations.NullMarked;
