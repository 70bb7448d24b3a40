package io.gleaner.ledger;

import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Some of the results that wait in the ledger.
 *
 * @param stream can be read once; the ledger is not asked again for that
 * @param rest the number of the next one, if there were more than had room
 */
public record ResultPage(Stream<ItemResult> stream, OptionalLong rest) {}
