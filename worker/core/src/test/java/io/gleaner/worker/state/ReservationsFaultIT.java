package io.gleaner.worker.state;

import java.util.stream.LongStream;

/** Checks {@link ReservationsProperties} with further random Jobs. */
class ReservationsFaultIT extends ReservationsProperties {
  @Override
  LongStream seeds() {
    return LongStream.range(1, 6);
  }
}
