/**
 * Hands out a machine's CPUs, memory and GPUs to running items, and watches their memory.
 *
 * <p>Workers on one machine share its resources if they have the same Job and user. An item that
 * waits for another worker's share stays with its own worker, even if another machine has room. A
 * frozen worker keeps its share.
 *
 * <p>A fraction of a GPU is rounded up to 1, 1/2, 1/3 and so on. Items with a constant fraction
 * fill empty GPUs first. Fractions from a placeholder fill the fullest GPU first, which keeps whole
 * GPUs free.
 *
 * <p>Some frameworks refuse to start if AMD's {@code ROCR_VISIBLE_DEVICES} or {@code
 * HIP_VISIBLE_DEVICES} is set. Both are therefore unset where the devices are known to be NVIDIA's,
 * unless {@code --env} names them.
 */
@NullMarked
package io.gleaner.worker.resources;

import org.jspecify.annotations.NullMarked;
