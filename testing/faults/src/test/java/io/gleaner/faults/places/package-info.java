/**
 * Tests that ordinary programs behave under Gleaner as they do without it, and that its advice
 * helps.
 */
@NullMarked
package io.gleaner.faults.places;

import org.jspecify.annotations.NullMarked;
