/**
 * Runs Gleaner Jobs from a Java program. Start with {@link io.gleaner.api.Gleaner}.
 *
 * <p>The public types of this package are supported in later versions, together with {@link
 * io.gleaner.worker.handler.WorkHandler} and the types in its methods. All other packages are
 * internal.
 *
 * <p>The library prints nothing, installs no signal handlers and never exits the JVM. It logs
 * through SLF4J.
 */
@NullMarked
package io.gleaner.api;

import org.jspecify.annotations.NullMarked;
