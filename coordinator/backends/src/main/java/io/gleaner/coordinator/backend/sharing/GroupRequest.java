package io.gleaner.coordinator.backend.sharing;

import io.gleaner.item.Size;

/**
 * What one {@link SizeGroup} asks of the {@link SharePlanner}.
 *
 * @param least the lower bound that identifies the group
 * @param largest the smallest size into which each of its items fits
 * @param count about how many of its items wait
 * @param itemsPerPlace how many items a new worker runs at once for each place that it holds
 * @param rank a group with a lower rank is always considered first
 */
public record GroupRequest(Size least, Size largest, long count, int itemsPerPlace, int rank) {}
