/**
 * The folder that {@code --software} names: its kind, its files, and how a worker puts it to use.
 */
@NullMarked
package io.gleaner.software;

import org.jspecify.annotations.NullMarked;
