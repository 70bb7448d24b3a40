/** Turns the results into a Markdown page. */
@NullMarked
package io.gleaner.benchmark.report;

import org.jspecify.annotations.NullMarked;
