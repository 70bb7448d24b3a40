/** The pure core without any I/O, measured by JMH: {@code testing/bench --jmh}. */
@NullMarked
package io.gleaner.benchmark.micro;

import org.jspecify.annotations.NullMarked;
