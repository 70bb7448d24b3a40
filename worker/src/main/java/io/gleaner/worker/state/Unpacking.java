package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.pcollections.TreePSet;

/**
 * Handles the {@link Chunk}s that a worker holds. A chunk is claimed, run, committed and
 * acknowledged like an item. Before it is acknowledged, its unfinished items are unpacked, that is,
 * published as single items.
 */
final class Unpacking {
  /**
   * Stops a chunk from starting more items. The item that is running continues as a single item.
   */
  static void split(WorkerDraft draft, InFlightItem chunk) {
    if (chunk.due != WorkerState.NEVER) {
      draft.effect(new WorkerEffect.SplitChunk(Objects.requireNonNull(chunk.grant)));
      draft.items.put(chunk.copyWith(each -> each.due = WorkerState.NEVER));
    }
  }

  /**
   * Splits the chunks that have run for too long, so that one slow item does not delay the rest of
   * its chunk.
   */
  static void splitSlow(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.RUNNING)) {
      if (Chunk.is(item.index()) && draft.due(item.due)) {
        split(draft, item);
      }
    }
  }

  /**
   * Commits a chunk whose run has ended. An item that failed, found new items or is still running
   * continues under its own lease. An item that failed because the worker stopped it is treated as
   * if it had not run.
   */
  static void ended(
      WorkerDraft draft, InFlightItem chunk, List<AttemptOutcome> outcomes, boolean running) {
    Grant grant = Objects.requireNonNull(chunk.grant);
    List<Commit> done = new ArrayList<>();
    List<Long> kept = new ArrayList<>();
    List<WorkItem> left = new ArrayList<>();
    List<WorkItem> items = Chunk.unpack(chunk.work);
    for (int i = 0; i < items.size(); i++) {
      WorkItem item = items.get(i);
      Grant own = new Grant(item.index(), grant.token());
      AttemptOutcome outcome =
          i < outcomes.size() ? Shutdown.applyExitCodeRules(draft, outcomes.get(i)) : null;
      boolean finder = outcome != null && !outcome.found().isEmpty();
      if (outcome != null && outcome.kind() == AttemptOutcome.Kind.DONE && !finder) {
        done.add(new Commit(own, 1, item.body(), outcome, 0));
        continue;
      }
      left.add(item);
      boolean runs = running && i == outcomes.size();
      if (runs || finder || (outcome != null && chunk.stop == Stop.NO)) {
        kept.add(item.index());
        // A single delivery of this item may have arrived earlier and be waiting for the chunk to
        // end.
        InFlightItem copy = draft.items.get(item.index());
        InFlightItem single = copy == null ? new InFlightItem(item, TreePSet.empty()) : copy;
        single = single.granted(own, 1, chunk.grantedAt, chunk.leaseUntil);
        draft.items.put(outcome == null ? single : single.ended(outcome));
      }
    }
    draft.items.put(chunk.moveTo(Step.COMMITTING, 0).withItemsToPublish(left));
    draft.send(
        new LedgerRequest.CommitChunk(draft.settings.id(), grant, items.size(), done, kept)
            .on(draft.settings.host()));
  }

  /**
   * Returns whether a chunk that has just arrived should be unpacked without being run. It would be
   * split anyway if the items are too slow for it, and slots would idle until then. RabbitMQ
   * delivers unpacked items last, so this lasts only while prefetched items keep the slots busy.
   */
  static boolean isBetterThanRunning(WorkerDraft draft) {
    long chunkMillis =
        draft.workload.prefetch().meanNanos() * draft.spec().chunk() / Prefetch.NANOS_PER_MILLI;
    return chunkMillis > draft.settings.longestChunkMillis()
        && !draft.items.hasChunk()
        && draft.items.count(Step.RUNNING) > draft.slots()
        && draft.lanes.aside().size() < draft.slots();
  }

  /**
   * Unpacks the waiting chunks instead of running them. That needs no claim, because the first
   * claim of one of its items makes a chunk loose.
   */
  static void unpackWaiting(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.WAITING)) {
      if (Chunk.is(item.index())) {
        item.deliveries.forEach(id -> unpack(draft, id, Chunk.unpack(item.work)));
        draft.drop(item);
      }
    }
  }

  static void committed(
      WorkerDraft draft, LedgerRequest.CommitChunk request, LedgerReply.Exchanged reply) {
    boolean taken = reply.commits().get(0) instanceof CommitOutcome.Committed;
    draft.workload.committed(taken ? request.done().size() : 0, 0);
    InFlightItem chunk = draft.items.get(request.chunk(), Step.COMMITTING);
    if (chunk != null) {
      if (taken) {
        Acknowledgements.settle(draft, chunk);
      } else {
        draft.putOrDrop(chunk.resetTo(Step.WAITING, 0));
      }
    }
  }

  /**
   * Requests that the given items be published. The delivery that they came from is acknowledged
   * only after that.
   */
  static void unpack(WorkerDraft draft, DeliveryId delivery, List<WorkItem> left) {
    draft.lanes.setAside(delivery);
    draft.effect(new WorkerEffect.Unpack(delivery, left));
  }
}
