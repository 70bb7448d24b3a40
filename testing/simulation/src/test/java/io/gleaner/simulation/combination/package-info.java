/**
 * The generated soak, which runs Jobs with drawn combinations of features. The coordinator and its
 * workers run in this process, on real servers. Their commands end when the test tells them to, so
 * that faults arrive in a known state however slow the machine is. See testing/soak.md.
 */
@NullMarked
package io.gleaner.simulation.combination;

import org.jspecify.annotations.NullMarked;
