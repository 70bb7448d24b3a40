/**
 * Starts, fills and attaches to Jobs for the public API, which finds this code with a
 * ServiceLoader.
 */
@NullMarked
package io.gleaner.coordinator.runner;

import org.jspecify.annotations.NullMarked;
