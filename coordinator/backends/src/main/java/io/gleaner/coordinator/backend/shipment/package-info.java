/** Packs the user's software, or an image file, for hosts that do not see it. */
@NullMarked
package io.gleaner.coordinator.backend.shipment;

import org.jspecify.annotations.NullMarked;
