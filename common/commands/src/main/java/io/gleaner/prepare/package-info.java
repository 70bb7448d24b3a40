/**
 * What a host does once before it takes items, such as pulling an image or unpacking software.
 * {@link io.gleaner.prepare.Preparation} is the entry point.
 *
 * <p>A host whose preparation fails is excluded, and the run exits with 2 if all hosts fail. On
 * Slurm, the run gives up after three rounds of allocations in which no node has succeeded.
 *
 * <p>An incomplete copy of the software is never used. The host removes it if the upload is cut. If
 * the run or the host is killed instead, a later run removes the copy once it is an hour old.
 *
 * <p>A copy is made again when the size or modification time of one of its files has changed. In a
 * recipe or a plain folder, files of up to 1 MiB are compared by their content. A host keeps its
 * intact copy even if conda's package cache was emptied on the run's machine.
 */
@NullMarked
package io.gleaner.prepare;

import org.jspecify.annotations.NullMarked;
