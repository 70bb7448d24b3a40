package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerSpec;

/**
 * What a handler needs to know about the submitted Job that its worker has joined.
 *
 * @param parameters the JSON that the submitter has stored with the Job, or no bytes
 */
public record SubmittedJob(String name, LedgerSpec spec, Bytes parameters) {}
