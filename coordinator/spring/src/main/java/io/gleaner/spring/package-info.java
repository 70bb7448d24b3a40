/**
 * The Spring Boot starter. It creates a client from properties, and starts and stops a worker for
 * each {@code WorkerBuilder} bean. It has no logic about Jobs.
 */
@NullMarked
package io.gleaner.spring;

import org.jspecify.annotations.NullMarked;
