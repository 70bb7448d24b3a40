package io.gleaner.coordinator.plan;

/**
 * The fingerprints by which an item is recognized in another version of its list.
 *
 * @param whole covers all bytes of the item
 * @param cells covers the cells on which its result depends
 * @param name covers its key, or else its output or its first column; 0 if it has none of these
 */
public record Identity(long whole, long cells, long name) {}
