package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;
import io.gleaner.worker.state.WorkerEvent.ItemOutcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/**
 * Commits the {@link Chunk}s that a worker runs. A chunk is claimed, run, committed and
 * acknowledged like an item. One that runs for long also commits its finished items in parts.
 */
final class RunningChunks {
  private RunningChunks() {}

  /** Returns when a chunk that has just been granted or reviewed is reviewed next. */
  static long nextReview(WorkerDraft draft) {
    return draft.now + draft.settings.chunks().reviewIntervalMillis();
  }

  /** Stops a chunk from starting more items. Its running items continue as single items. */
  static void split(WorkerDraft draft, InFlightItem chunk) {
    if (!chunk.splitting) {
      draft.effect(new WorkerEffect.SplitChunk(Objects.requireNonNull(chunk.grant)));
      draft.items.put(
          chunk.copyWith(each -> {
            each.splitting = true;
            each.reviewAt = 0;
          }));
    }
  }

  /** Has the slots look at each chunk whose review is due. Called in every step. */
  static void review(WorkerDraft draft) {
    for (InFlightItem chunk : draft.items.chunks()) {
      if (chunk.step != Step.RUNNING || chunk.splitting || !draft.due(chunk.reviewAt)) {
        continue;
      }
      if (draft.takesNothing()) {
        split(draft, chunk);
        continue;
      }
      long startBy = Leases.safeUntil(draft, chunk.leaseUntil);
      draft.effect(new WorkerEffect.ReviewChunk(Objects.requireNonNull(chunk.grant), startBy));
      long next = nextReview(draft);
      draft.items.put(chunk.copyWith(each -> each.reviewAt = next));
      draft.wakeAt = Math.min(draft.wakeAt, next);
    }
  }

  /**
   * Commits a part of a chunk. If the previous part has no answer yet, the chunk is split, because
   * a crash would repeat more and more work.
   */
  static void advanced(WorkerDraft draft, WorkerEvent.ChunkAdvanced event) {
    InFlightItem chunk = draft.items.get(event.chunk(), Step.RUNNING);
    if (chunk == null) {
      return;
    }
    measure(draft, chunk, event.done(), event.done().size(), event.tookMicros());
    List<Commit> done = event.done().stream().map(it -> commit(event.chunk(), it)).toList();
    InFlightItem advanced =
        chunk.copyWith(each -> {
          Stream<Long> indexes = done.stream().map(commit -> commit.grant().index());
          each.doneInParts = Stream.concat(chunk.doneInParts.stream(), indexes).toList();
          each.awaitsPart = true;
        });
    draft.items.put(advanced);
    draft.send(
        LedgerRequest.CommitChunk.part(
                draft.settings.id(), event.chunk(), draft.spec().chunk(), done)
            .on(draft.settings.host()));
    if (chunk.awaitsPart) {
      split(draft, advanced);
    }
  }

  static void lingers(WorkerDraft draft, Grant grant) {
    InFlightItem chunk = draft.items.get(grant, Step.RUNNING);
    if (chunk != null) {
      draft.items.put(chunk.copyWith(each -> each.lingers = true));
    }
  }

  /** Returns whether a chunk's running items are about to become single items. */
  static boolean isAnySplitting(WorkerDraft draft) {
    return draft.items.chunks().stream()
        .anyMatch(chunk -> chunk.step == Step.RUNNING && chunk.splitting);
  }

  static void splitAll(WorkerDraft draft) {
    draft.items.chunks().stream()
        .filter(chunk -> chunk.step == Step.RUNNING)
        .forEach(chunk -> split(draft, chunk));
  }

  static void ended(WorkerDraft draft, WorkerEvent.ChunkEnded event) {
    InFlightItem chunk = draft.items.get(event.chunk(), Step.RUNNING);
    if (chunk != null) {
      int count = event.outcomes().size() + event.running().size();
      measure(draft, chunk, event.outcomes(), count, event.tookMicros());
      commitLast(draft, chunk, event.outcomes(), event.running());
    }
  }

  /** Notes how long items take, unless a service has refused one, which says nothing about that. */
  private static void measure(
      WorkerDraft draft, InFlightItem chunk, List<ItemOutcome> outcomes, int count, long micros) {
    if (count > 0
        && outcomes.stream()
            .noneMatch(it -> ExitRules.stopsOtherItems(draft.exitRules(), it.outcome()))) {
      long bytes = (long) chunk.work.body().size() * count / draft.spec().chunk();
      for (ItemOutcome each : outcomes) {
        bytes += each.outcome().size();
      }
      draft.ran(count, micros, bytes);
    }
  }

  /**
   * Commits a chunk whose run has ended. An item that failed, found new items or is still running
   * continues under its own lease. An item that failed because the worker stopped it is treated as
   * if it had not run.
   *
   * @param outcomes in the order of the items
   */
  static void commitLast(
      WorkerDraft draft, InFlightItem chunk, List<ItemOutcome> outcomes, List<Long> running) {
    Grant grant = Objects.requireNonNull(chunk.grant);
    Set<Long> doneBefore = new HashSet<>(chunk.doneInParts);
    Set<Long> runs = new HashSet<>(running);
    List<Commit> done = new ArrayList<>();
    List<Long> kept = new ArrayList<>();
    List<WorkItem> left = new ArrayList<>();
    List<WorkItem> items = Chunk.unpack(chunk.work);
    // No running item is older than this, however long the chunk has run.
    long startedAt = Math.max(chunk.grantedAt, draft.now - draft.settings.chunks().limitMillis());
    int next = 0;
    for (WorkItem item : items) {
      boolean ran = next < outcomes.size() && outcomes.get(next).item().index() == item.index();
      AttemptOutcome outcome =
          ran ? ExitRules.apply(draft.exitRules(), outcomes.get(next++).outcome()) : null;
      Grant own = new Grant(item.index(), grant.token());
      boolean finder = outcome != null && !outcome.found().isEmpty();
      if (outcome != null && outcome.kind() == AttemptOutcome.Kind.DONE && !finder) {
        done.add(new Commit(own, 1, item.body(), outcome, 0));
        continue;
      }
      if (doneBefore.contains(item.index())) {
        continue;
      }
      left.add(item);
      if (runs.contains(item.index()) || finder || (ran && chunk.stop == Stop.NO)) {
        kept.add(item.index());
        // A single delivery of this item may have arrived earlier and be waiting for the chunk to
        // end.
        InFlightItem copy = draft.items.get(item.index());
        InFlightItem single = copy == null ? new InFlightItem(item, TreePSet.empty()) : copy;
        single = single.granted(own, 1, startedAt, chunk.leaseUntil);
        draft.items.put(outcome == null ? single : single.ended(outcome));
      }
    }
    draft.items.put(chunk.moveTo(Step.COMMITTING).withItemsToPublish(left));
    draft.send(
        LedgerRequest.CommitChunk.last(
                draft.settings.id(), grant, items.size(), done, kept, doneBefore.size())
            .on(draft.settings.host()));
  }

  private static Commit commit(Grant chunk, ItemOutcome done) {
    WorkItem item = done.item();
    return new Commit(new Grant(item.index(), chunk.token()), 1, item.body(), done.outcome(), 0);
  }

  static void committed(
      WorkerDraft draft, LedgerRequest.CommitChunk request, LedgerReply.Exchanged reply) {
    CommitOutcome outcome = reply.commits().get(0);
    draft.workload.committed(
        outcome instanceof CommitOutcome.Refused ? 0 : request.done().size(), 0);
    boolean asAsked = outcome instanceof CommitOutcome.Committed;
    InFlightItem chunk =
        draft.items.get(request.chunk(), request.isPart() ? Step.RUNNING : Step.COMMITTING);
    if (chunk == null) {
      return;
    }
    if (request.isPart() && asAsked) {
      draft.items.put(chunk.copyWith(each -> each.awaitsPart = false));
    } else if (request.isPart()) {
      split(draft, chunk);
    } else if (asAsked) {
      Acknowledgements.settle(draft, chunk);
    } else {
      // The next claim finds the chunk loose, and all its items are then unpacked.
      draft.putOrDrop(chunk.resetTo(Step.WAITING));
    }
  }
}
