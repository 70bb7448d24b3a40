package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.LedgerRequest.BeginDeletion;

/**
 * A user's {@link JobRemoval#delete}. The mark and the entry in the index are one step here, and
 * the protocol's page describes the gap between them.
 */
final class ModelDeleter extends ModelProcess {
  ModelDeleter(ModelWorld world) {
    super(world);
  }

  @Override
  boolean takeOwn(int choice) {
    if (!find() || !beginDeletion(BeginDeletion.Cause.REQUESTED)) {
      return false;
    }
    if (world.has(ClientRule.DELETIONS_WRITE_THE_ENTRY)) {
      addEntry();
    }
    return true;
  }
}
