package io.gleaner.ledger.redis;

import java.util.SortedMap;

/**
 * All Jobs that a scan of Redis has found.
 *
 * @param jobs the Jobs by name
 * @param scanCalls how many calls of SCAN it took, each of which looks at about 1,000 keys
 */
public record JobListing(SortedMap<String, ListedJob> jobs, int scanCalls) {}
