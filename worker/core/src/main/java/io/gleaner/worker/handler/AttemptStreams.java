package io.gleaner.worker.handler;

import io.gleaner.disk.AttemptFolder;
import io.gleaner.ledger.ByteStreams;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ways by which the bytes of a worker's attempts reach the Job's coordinator.
 *
 * @param folder the coordinator's own folder, to which this worker writes directly; null if the
 *     worker was not started by a coordinator on this machine
 * @param ledger supplies the streams in the ledger. It must not be called before the first attempt
 *     starts, because a worker opens its handler before it connects.
 */
public record AttemptStreams(@Nullable AttemptFolder folder, Supplier<ByteStreams> ledger) {}
