/** Loads a Java handler from the user's jars and class directories. */
@NullMarked
package io.gleaner.worker.handler.classpath;

import org.jspecify.annotations.NullMarked;
