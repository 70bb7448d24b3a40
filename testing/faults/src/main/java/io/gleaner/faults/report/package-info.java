/** The Markdown reports of soaks. */
@NullMarked
package io.gleaner.faults.report;

import org.jspecify.annotations.NullMarked;
