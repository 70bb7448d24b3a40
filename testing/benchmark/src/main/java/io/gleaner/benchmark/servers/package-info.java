/** Reads counters from RabbitMQ and Redis while a program uses them. */
@NullMarked
package io.gleaner.benchmark.servers;

import org.jspecify.annotations.NullMarked;
