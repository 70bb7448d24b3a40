/**
 * Parses and validates what a user configures: Job names, server URIs, sizes, durations and the
 * location of the state folder.
 */
@NullMarked
package io.gleaner.config;

import org.jspecify.annotations.NullMarked;
