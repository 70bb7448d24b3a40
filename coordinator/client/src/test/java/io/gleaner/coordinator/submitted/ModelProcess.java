package io.gleaner.coordinator.submitted;

import static io.gleaner.ledger.Submission.NO_QUEUES;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.Submission;
import java.util.List;
import java.util.Optional;

/**
 * A process of the model. Each step is one call to a server, except that a read and its barrier are
 * one step. This class has the steps that several kinds of process share, which are those of {@link
 * JobRemoval} and {@link SubmittedRetry#resume}.
 */
abstract class ModelProcess implements Cloneable {
  /** A step that is shared. */
  enum Shared {
    IDLE,
    DONE,
    READ_MARK,
    RETIRE,
    READ_RETIRED,
    DELETE_QUEUE,
    FORGET_QUEUE,
    DELETE_JOB,
    REMOVE_ENTRY,
    READ_RETRY,
    REPUBLISH,
    REPUBLISHED,
    CHECK_DECLARED,
    DELETE_DECLARED
  }

  ModelWorld world;
  Enum<?> step = Shared.IDLE;
  String uid = "";
  String holder = "";
  long token;
  long generation;
  long stamp;

  /** The id of the queues that the next step concerns. */
  long queues;

  /** The id of the queues that this process has declared. */
  long declared;

  /** Whether the removal of queues is part of a deletion. */
  boolean deletes;

  ModelProcess(ModelWorld world) {
    this.world = world;
  }

  /** Takes a step that is not shared, or the first one. Returns false if it cannot be taken. */
  abstract boolean takeOwn(int choice);

  /** Returns how many outcomes the next step has. */
  int choices() {
    return 1;
  }

  /** Returns whether this process stands for a worker, which is replaced when it ends. */
  boolean isWorker() {
    return false;
  }

  /** Returns what {@link #print} cannot know of this process. */
  String ownPrint() {
    return "";
  }

  void onTick() {}

  /** Repeats the step before a barrier that a crash has made void. */
  void onCrash() {}

  /** Ends the process, or the worker's present task. */
  void end() {
    step = isWorker() ? Shared.IDLE : Shared.DONE;
    uid = "";
    holder = "";
    token = 0;
    generation = 0;
    stamp = 0;
    queues = NO_QUEUES;
    declared = NO_QUEUES;
    deletes = false;
  }

  void die() {
    if (!uses(declared) && world.queues.containsKey(world.queue(declared))) {
      world.orphans.add(world.queue(declared));
    }
    end();
  }

  final boolean take(int choice) {
    if (!(step instanceof Shared shared) || step == Shared.IDLE) {
      return takeOwn(choice);
    }
    switch (shared) {
      case IDLE, DONE -> {
        return false;
      }
      case READ_MARK -> readMark();
      case RETIRE -> retire();
      case READ_RETIRED -> readRetired();
      case DELETE_QUEUE -> {
        deleteQueue(queues);
        step = Shared.FORGET_QUEUE;
      }
      case FORGET_QUEUE -> {
        send(new LedgerRequest.QueuesDeleted(queues));
        queues = NO_QUEUES;
        goOnIf(deletes, Shared.DELETE_JOB);
      }
      case DELETE_JOB -> {
        send(new LedgerRequest.Delete(0));
        step = Shared.READ_MARK;
      }
      case REMOVE_ENTRY -> {
        world.index.remove(uid);
        end();
      }
      case READ_RETRY -> {
        return readRetry();
      }
      case REPUBLISH -> {
        declare();
        world.publish(queues, uid);
        queues = NO_QUEUES;
        step = Shared.REPUBLISHED;
      }
      case REPUBLISHED -> {
        boolean recorded = accepts(new LedgerRequest.Republished(token, List.of(0L)));
        // A worker takes over what a process without the lead has left.
        step = recorded ? Shared.READ_RETRY : Shared.CHECK_DECLARED;
      }
      case CHECK_DECLARED -> checkDeclared();
      case DELETE_DECLARED -> {
        deleteQueue(declared);
        end();
      }
    }
    return true;
  }

  /** Asks for the deletion of the Job, and goes on with it if the ledger accepts. */
  final boolean beginDeletion(BeginDeletion.Cause cause) {
    Optional<JobSnapshot> before = job();
    if (!accepts(new BeginDeletion(cause, generation))) {
      return false;
    }
    JobSnapshot job = before.orElseThrow();
    if (cause == BeginDeletion.Cause.ABANDONED) {
      world.require(job.total() < 0, Invariant.SEALED_OR_ABANDONED);
    } else if (cause == BeginDeletion.Cause.EXPIRED) {
      world.require(
          job.generation() == generation && world.handled.contains(uid + generation),
          Invariant.EXPIRY_FOLLOWS_ON_END);
    }
    world.require(
        cause == BeginDeletion.Cause.REQUESTED || job.leader().isEmpty(),
        Invariant.LEADERS_ARE_UNDISTURBED);
    generation = 0;
    step = Shared.READ_MARK;
    return true;
  }

  private void readMark() {
    deletes = true;
    if (job().isEmpty()) {
      boolean wasDeleted =
          send(new LedgerRequest.Delete(0)) instanceof LedgerReply.Absent absent
              && absent.verdict() != null;
      world.barrier();
      goOnIf(wasDeleted || !world.has(ClientRule.REMOVERS_NEED_THE_TOMBSTONE), Shared.REMOVE_ENTRY);
    } else if (world.ledger.deleting) {
      retire();
    } else {
      end();
    }
  }

  private void retire() {
    boolean retired = accepts(new LedgerRequest.RetireQueues());
    world.require(
        !retired || world.ledger.deleting || job().orElseThrow().leader().isEmpty(),
        Invariant.LEADERS_ARE_UNDISTURBED);
    goOnIf(retired || deletes, Shared.READ_RETIRED);
  }

  private void readRetired() {
    barrierFor(ClientRule.DELETE_QUEUES_BEHIND_A_BARRIER);
    List<Long> retired = submission().map(Submission::retiredQueues).orElse(List.of());
    if (retired.isEmpty()) {
      goOnIf(deletes, Shared.DELETE_JOB);
    } else {
      queues = retired.get(0);
      step = Shared.DELETE_QUEUE;
    }
  }

  private boolean readRetry() {
    if (submission().filter(it -> it.toRepublish() > 0 && !it.deleting()).isEmpty()) {
      step = Shared.CHECK_DECLARED;
    } else if (lead()) {
      world.barrier();
      queues = world.ledger.queues;
      step = Shared.REPUBLISH;
    } else {
      return false;
    }
    return true;
  }

  private void checkDeclared() {
    stepDown();
    if (declared == NO_QUEUES || uses(declared) || !world.has(ClientRule.LATE_QUEUES_ARE_DELETED)) {
      end();
    } else {
      world.barrier();
      step = Shared.DELETE_DECLARED;
    }
  }

  private boolean uses(long id) {
    return world.ledger.uid.equals(uid) && world.ledger.queues == id;
  }

  private void deleteQueue(long id) {
    world.queues.remove(world.queue(id));
    world.orphans.remove(world.queue(id));
  }

  final void declare() {
    if (queues != NO_QUEUES) {
      declared = queues;
      world.queues.putIfAbsent(world.queue(queues), "");
    }
  }

  /** Takes or renews the lead, and returns false if that fails. */
  final boolean lead() {
    if (send(new LedgerRequest.Lead(holder(), ModelWorld.LEASE_MILLIS))
        instanceof LedgerReply.Leading leading) {
      token = leading.token();
      return true;
    }
    return false;
  }

  final void stepDown() {
    if (token != 0) {
      send(new LedgerRequest.StepDown(token));
    }
    token = 0;
  }

  final String holder() {
    holder = holder.isEmpty() ? "holder " + world.nextNumber() : holder;
    return holder;
  }

  final void addEntry() {
    world.index.put(uid, world.nextNumber());
  }

  final void addEntryDurably() {
    addEntry();
    if (world.has(ClientRule.ENTRIES_ARE_DURABLE)) {
      world.indexBarrier();
    }
  }

  final void barrierFor(ClientRule rule) {
    if (world.has(rule)) {
      world.barrier();
    }
  }

  final void goOnIf(boolean condition, Enum<?> next) {
    if (condition) {
      step = next;
    } else {
      end();
    }
  }

  /** Takes the uid of the Job that a user would find, and returns false if there is none. */
  final boolean find() {
    uid = world.job().filter(SharedServers::isVisible).map(JobSnapshot::uid).orElse("");
    return !uid.isEmpty();
  }

  final LedgerReply send(LedgerRequest request) {
    return world.send(uid, request);
  }

  final boolean accepts(LedgerRequest request) {
    return send(request) instanceof LedgerReply.Accepted;
  }

  final Optional<JobSnapshot> job() {
    return world.job().filter(it -> it.uid().equals(uid));
  }

  final Optional<Submission> submission() {
    return job().flatMap(JobSnapshot::submission);
  }

  /** Returns this process's part of {@link ModelWorld#fingerprint}. */
  final String print(List<Long> ids) {
    if (step == Shared.DONE) {
      return "";
    }
    return getClass().getSimpleName()
        + ownPrint()
        + step.name()
        + ','
        + uid
        + generation
        + (stamp == 0 ? 0 : world.printStamp(uid, stamp))
        + ModelWorld.rename(world.queue(queues), ids)
        + ModelWorld.rename(world.queue(declared), ids)
        + (deletes ? "d" : "")
        + (token != 0 && token == world.ledger.leader.token() ? "t" : "")
        + (isHolder(world.ledger.leader.holder()) ? "l" : "")
        + (isHolder(world.ledger.endClaim.holder()) ? "c" : "")
        + (isHolder(world.afterCrash().endClaim.holder()) ? "C" : "");
  }

  private boolean isHolder(String stored) {
    return !holder.isEmpty() && holder.equals(stored);
  }

  final ModelProcess copyInto(ModelWorld other) {
    try {
      ModelProcess copy = (ModelProcess) clone();
      copy.world = other;
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("processes can be cloned", e);
    }
  }
}
