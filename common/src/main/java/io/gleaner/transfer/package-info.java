/** What a worker and its coordinator exchange to copy files to the worker. */
@NullMarked
package io.gleaner.transfer;

import org.jspecify.annotations.NullMarked;
