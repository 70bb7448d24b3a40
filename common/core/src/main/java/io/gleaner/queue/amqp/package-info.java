/**
 * Implements the queue interfaces on an AMQP 0-9-1 broker such as RabbitMQ.
 *
 * <p>A queue with {@code max-length} and {@code reject-publish} refuses messages when it is full.
 * Only consuming makes room, so a worker keeps consuming even while its chunks wait to be unpacked.
 * When no worker can make room, the publisher takes messages without acknowledging them, publishes
 * its own, and then requeues the taken ones.
 *
 * <p>If a quorum queue is deleted while it slows a publisher down, RabbitMQ 3.10 never reads from
 * that connection again. A publisher that gets no answer for two seconds therefore looks for its
 * queue on another connection.
 */
@NullMarked
package io.gleaner.queue.amqp;

import org.jspecify.annotations.NullMarked;
