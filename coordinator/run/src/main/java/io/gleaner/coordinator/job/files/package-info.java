/** The files and notes of one Job in its state folder. */
@NullMarked
package io.gleaner.coordinator.job.files;

import org.jspecify.annotations.NullMarked;
