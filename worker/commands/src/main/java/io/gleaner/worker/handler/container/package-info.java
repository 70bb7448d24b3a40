/** Runs commands in containers so that they behave, and can be stopped, as they would outside. */
@NullMarked
package io.gleaner.worker.handler.container;

import org.jspecify.annotations.NullMarked;
