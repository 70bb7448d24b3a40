/** Threads, uncaught errors, digests and packaged files, which every part of Gleaner needs. */
@NullMarked
package io.gleaner.jvm;

import org.jspecify.annotations.NullMarked;
