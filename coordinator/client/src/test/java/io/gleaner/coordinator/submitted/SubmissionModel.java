package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.submitted.ModelProcess.Shared;
import io.gleaner.coordinator.submitted.Scenario.Feature;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRules;
import io.gleaner.ledger.Submission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Explores every interleaving of a {@link Scenario}, breadth first. */
final class SubmissionModel {
  private final Map<String, Node> nodes = new HashMap<>();
  private final List<Node> inOrder = new ArrayList<>();
  private final Deque<Map.Entry<Node, ModelWorld>> frontier = new ArrayDeque<>();
  private final Deque<Node> settled = new ArrayDeque<>();
  private @Nullable Report violation;

  /**
   * The result of a search.
   *
   * @param trace the shortest sequence of moves that leads to the violation
   */
  record Report(int states, @Nullable Invariant violated, List<String> trace) {}

  /** A state, the move that first reached it, and the states that lead to it without a fault. */
  private static final class Node {
    final int number;
    final @Nullable Node parent;
    final String move;
    final List<Node> sources = new ArrayList<>(2);

    Node(int number, @Nullable Node parent, String move) {
      this.number = number;
      this.parent = parent;
      this.move = move.intern();
    }
  }

  private SubmissionModel() {}

  static Report explore(Scenario scenario, LedgerRules rules, @Nullable ClientRule removed) {
    return new SubmissionModel().search(start(new ModelWorld(scenario, rules, removed)));
  }

  private static ModelWorld start(ModelWorld world) {
    Scenario scenario = world.scenario;
    if (scenario.submitters() == 0) {
      ModelProcess submitter = new ModelSubmitter(world, "a");
      while (submitter.step != Shared.DONE) {
        submitter.take(0);
      }
    }
    for (int i = 0; i < scenario.submitters(); i++) {
      world.processes.add(new ModelSubmitter(world, Character.toString('a' + i)));
    }
    for (int i = 0; i < scenario.caretakers(); i++) {
      world.processes.add(new ModelCaretaker(world, i == 0 || !scenario.has(Feature.CALLBACK)));
    }
    world.processes.add(new ModelRunner(world));
    if (scenario.has(Feature.RETRY)) {
      world.processes.add(new ModelRetrier(world));
    }
    if (scenario.has(Feature.CANCEL)) {
      world.processes.add(new ModelCanceller(world));
    }
    if (scenario.has(Feature.DELETE)) {
      world.processes.add(new ModelDeleter(world));
    }
    world.durable = scenario.has(Feature.CRASH) ? world.ledger : null;
    world.durableIndex = scenario.has(Feature.INDEX_CRASH) ? new TreeMap<>(world.index) : null;
    return world;
  }

  private Report search(ModelWorld start) {
    reach(null, "start", /* isFault= */ false, start);
    while (violation == null && !frontier.isEmpty()) {
      Map.Entry<Node, ModelWorld> next = frontier.remove();
      expand(next.getKey(), next.getValue());
    }
    return violation == null ? checkThatAllCanSettle() : violation;
  }

  private void expand(Node from, ModelWorld world) {
    for (int i = 0; i < world.processes.size(); i++) {
      ModelProcess process = world.processes.get(i);
      if (process.step == Shared.DONE) {
        continue;
      }
      String name = process.getClass().getSimpleName() + " " + i + " ";
      for (int choice = 0; choice < process.choices(); choice++) {
        ModelWorld next = world.copy();
        if (next.processes.get(i).take(choice)) {
          reach(from, name + process.step + " " + choice, /* isFault= */ false, next);
        }
      }
      int dying = i;
      // A user who never begins is no fault.
      boolean isFault = process.step != Shared.IDLE;
      if (isFault || !process.isWorker()) {
        move(from, name + "dies", isFault, world, next -> next.processes.get(dying).die());
      }
    }
    move(from, "all leases end", /* isFault= */ false, world, ModelWorld::tick);
    if (world.durable != null) {
      move(from, "the ledger is synced", /* isFault= */ true, world, ModelWorld::barrier);
      move(from, "the ledger crashes", /* isFault= */ true, world, ModelWorld::crash);
    }
    if (world.durableIndex != null) {
      move(from, "the index is synced", /* isFault= */ true, world, ModelWorld::indexBarrier);
      move(from, "the index crashes", /* isFault= */ true, world, ModelWorld::crashIndex);
    }
  }

  private void move(
      Node from, String name, boolean isFault, ModelWorld world, Consumer<ModelWorld> change) {
    ModelWorld next = world.copy();
    change.accept(next);
    reach(from, name, isFault, next);
  }

  private void reach(@Nullable Node from, String move, boolean isFault, ModelWorld world) {
    String fingerprint = world.fingerprint();
    Node node = nodes.get(fingerprint);
    if (node == null) {
      node = new Node(inOrder.size(), from, move);
      nodes.put(fingerprint, node);
      inOrder.add(node);
      frontier.add(Map.entry(node, world));
      world.job().ifPresent(job -> check(world, job));
      if (isSettled(world)) {
        settled.add(node);
      }
    }
    if (world.violated != null && violation == null) {
      violation = report(world.violated, new Node(node.number, from, move));
    }
    if (from != null && !isFault) {
      node.sources.add(from);
    }
  }

  private static void check(ModelWorld world, JobSnapshot job) {
    Submission submission = job.submission().orElseThrow();
    String messages = world.queues.getOrDefault(world.queue(submission.queues()), "");
    world.require(messages.isEmpty() || messages.equals(job.uid()), Invariant.NO_FOREIGN_ITEM);
    world.require(!submission.deleting() || job.ended(), Invariant.DELETION_IS_FINAL);
    world.require(
        !job.told() || world.handled.contains(job.uid() + job.generation()),
        Invariant.MARKED_ENDS_WERE_HANDLED);
    if (SharedServers.isVisible(job)) {
      boolean isDelivered =
          world.processes.stream()
              .anyMatch(
                  it -> it instanceof ModelRunner run && run.holdsItemOf(submission.queues()));
      boolean isListed = !world.ledger.schedule.isEmpty();
      world.require(
          job.unfinished() == 0
              || submission.toRepublish() > 0
              || isDelivered
              || isListed
              || !messages.isEmpty(),
          Invariant.NO_LOST_ITEM);
      world.require(
          job.unfinished() > 0 || (!isListed && world.ledger.list.isEmpty()),
          Invariant.ENDED_ITEMS_LEAVE_THE_LIST);
      world.require(
          job.told() || !world.needsEntry(job) || world.isDue(job.uid()),
          Invariant.OPEN_JOBS_ARE_DUE);
    }
  }

  private static boolean isSettled(ModelWorld world) {
    if (world.processes.stream().anyMatch(it -> !it.isWorker() && it.step != Shared.DONE)
        || world.index.keySet().stream().anyMatch(world::isDue)) {
      return false;
    }
    JobSnapshot job = world.job().orElse(null);
    boolean isVisible = job != null && SharedServers.isVisible(job);
    // A cancelled Job keeps its unfinished item for a retry.
    long kept = job != null && isVisible && job.unfinished() > 0 ? world.ledger.queues : 0;
    // A hidden Job may have lost its entry. The next submitter removes it, and it has no queues.
    return (job == null
            || (isVisible
                ? job.told() || !world.needsEntry(job)
                : !world.index.containsKey(job.uid())))
        && world.queues.keySet().stream()
            .allMatch(name -> name == world.queue(kept) || world.orphans.contains(name));
  }

  private Report checkThatAllCanSettle() {
    BitSet canSettle = new BitSet();
    while (!settled.isEmpty()) {
      Node node = settled.remove();
      if (!canSettle.get(node.number)) {
        canSettle.set(node.number);
        settled.addAll(node.sources);
      }
    }
    int stuck = canSettle.nextClearBit(0);
    return stuck < inOrder.size()
        ? report(Invariant.ALL_CAN_SETTLE, inOrder.get(stuck))
        : new Report(inOrder.size(), null, List.of());
  }

  private Report report(Invariant violated, Node last) {
    Deque<String> trace = new ArrayDeque<>();
    for (Node node = last; node != null; node = node.parent) {
      trace.addFirst(node.move);
    }
    return new Report(inOrder.size(), violated, List.copyOf(trace));
  }
}
