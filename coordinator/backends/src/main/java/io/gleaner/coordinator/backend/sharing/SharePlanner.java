package io.gleaner.coordinator.backend.sharing;

import io.gleaner.coordinator.backend.sharing.SharedWorker.Stage;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Use;
import io.gleaner.item.Size;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shares a run's limit among the groups of its waiting items. The limit counts places: a place is a
 * slot on Slurm, and a pod on Kubernetes.
 *
 * <p>Groups get equal numbers of places, as far as they can use them, and take turns if there are
 * too few. The backend chooses the size of each worker. A planner is immutable, and each plan
 * carries the planner for the next one.
 */
public final class SharePlanner {
  /** Within this time, a worker takes the items that it can run, and the backlog shows that. */
  public static final Duration TIME_TO_TAKE = Duration.ofSeconds(5);

  private final SharingRules rules;

  /** When each group, identified by its least size, last had a worker for all its items. */
  private final Map<Size, Instant> servedAt;

  private final Map<Wait, Instant> waitingSince;

  /** A group's wait for a free place. It begins anew when the group loses its last worker. */
  private record Wait(Size group, boolean served) {}

  /** A worker to add for the group with this least size, which may hold up to so many places. */
  public record Start(Size group, int places) {}

  /**
   * The decisions of one call.
   *
   * @param start the workers to add, the most urgent first. Those for which no place is free yet
   *     must be left to a later plan.
   * @param retire the ids of the workers that should go once they have finished their items
   * @param next the planner to use after this plan has been carried out
   */
  public record Plan(List<Start> start, List<String> retire, SharePlanner next) {}

  /** Creates the planner of a new run. */
  public SharePlanner(SharingRules rules) {
    this(rules, Map.of(), Map.of());
  }

  private SharePlanner(
      SharingRules rules, Map<Size, Instant> servedAt, Map<Wait, Instant> waitingSince) {
    this.rules = rules;
    this.servedAt = servedAt;
    this.waitingSince = waitingSince;
  }

  /**
   * Decides which workers to add and to retire.
   *
   * @param groups the groups with waiting items; the earlier of two equally needy ones goes first
   * @param workers all that have not ended; the earlier of two candidates is retired first
   */
  public Plan plan(List<GroupRequest> groups, List<SharedWorker> workers, int limit, Instant now) {
    return new Round(groups, workers, limit, now).plan();
  }

  /** The working state of one call. */
  private final class Round {
    private final List<GroupRequest> groups;
    private final Instant now;
    private final List<SharedWorker> staying = new ArrayList<>();
    private final List<SharedWorker> added = new ArrayList<>();
    private final List<String> retired = new ArrayList<>();
    private final Map<Wait, Instant> waits = new HashMap<>();
    private SharingRules nextRules = rules;

    /** The places that nobody holds. It is negative if added workers wait for leaving ones. */
    private int free;

    /** The places that leaving workers are expected to give back. */
    private int returning;

    Round(List<GroupRequest> groups, List<SharedWorker> workers, int limit, Instant now) {
      this.groups = groups;
      this.now = now;
      free = limit;
      for (SharedWorker worker : workers) {
        free -= worker.places();
        if (worker.stage() != Stage.LEAVING) {
          staying.add(worker);
        } else if (rules.queued() || !hasPassed(rules.turn(), worker.since())) {
          // A last item may run for hours. Where workers are easily replaced, no group waits for
          // it.
          returning += worker.places();
        }
      }
    }

    Plan plan() {
      Map<Size, Instant> served = new HashMap<>(servedAt);
      groups.stream().filter(this::isServed).forEach(group -> served.put(group.least(), now));
      Comparator<GroupRequest> neediest =
          Comparator.comparingInt(GroupRequest::rank)
              .thenComparingInt(group -> isServed(group) ? placesOf(group.least()) : 0)
              .thenComparing(group -> served.getOrDefault(group.least(), Instant.MIN));
      List<GroupRequest> open = new ArrayList<>(groups);
      while (!open.isEmpty() && added.size() < rules.maxStarts()) {
        GroupRequest group = Collections.min(open, neediest);
        if (mayGrow(group) && findRoomFor(group)) {
          add(group, rules.queued() ? shareOf(group) : 1);
        } else {
          open.remove(group);
        }
      }
      return new Plan(
          added.stream().map(it -> new Start(it.least(), it.places())).toList(),
          List.copyOf(retired),
          new SharePlanner(nextRules, served, waits));
    }

    /** Returns true if the group lacks slots, and has not used up its part of the queue. */
    private boolean mayGrow(GroupRequest group) {
      if (shortage(group) <= 0) {
        return false;
      }
      long lacking = groups.stream().filter(it -> shortage(it) > 0).count();
      return pendingFor(group) < Math.max(1, rules.maxPending() / lacking);
    }

    /** Returns the free places that a group can use, less those that bring the others level. */
    private int shareOf(GroupRequest group) {
      List<GroupRequest> growing =
          groups.stream().filter(it -> it.equals(group) || mayGrow(it)).toList();
      int level =
          (free + growing.stream().mapToInt(it -> placesOf(it.least())).sum()) / growing.size();
      long forOthers =
          growing.stream()
              .filter(it -> !it.equals(group))
              .mapToLong(it -> Math.min(shortage(it), Math.max(0, level - placesOf(it.least()))))
              .sum();
      return (int) Math.max(1, Math.min(shortage(group), free - forOthers));
    }

    private void add(GroupRequest group, int places) {
      long slots = (long) places * group.itemsPerPlace();
      added.add(
          new SharedWorker(
              "", group.least(), group.largest(), places, slots, Stage.PENDING, now, Use.NEEDED));
      free -= places;
    }

    /**
     * Returns true if there is or will be room for a worker, and retires another if that is due.
     */
    private boolean findRoomFor(GroupRequest group) {
      boolean queueIsFull = workers().filter(SharedWorker::isPending).count() >= rules.maxPending();
      if (free > 0 && !queueIsFull) {
        return true;
      }
      Wait wait = new Wait(group.least(), isServed(group));
      Instant since = waitingSince.getOrDefault(wait, now);
      waits.put(wait, since);
      Predicate<SharedWorker> inTheWay = it -> it.isPending() || !queueIsFull;
      if (hasPassed(TIME_TO_TAKE, since)
          && retireFirst(inTheWay.and(it -> it.use() == Use.NONE && it.openSlots() > 0))) {
        return true;
      }
      if (free + returning > 0 && !queueIsFull) {
        return true;
      }
      if (!rules.queued() && rebalanceFor(group)) {
        return true;
      }
      if (wait.served() || !hasPassed(rules.turn(), since) || !endTurn(inTheWay)) {
        return false;
      }
      waits.remove(wait);
      return true;
    }

    /** Retires a worker whose place the group can put to better use, and returns true if it did. */
    private boolean rebalanceFor(GroupRequest group) {
      // One stuck worker stays if it can, because an autoscaler adds a node only for a pending pod.
      boolean dropStuck =
          !isServed(group) || staying.stream().filter(it -> it.stage() == Stage.STUCK).count() > 1;
      if (retireFirst(it -> it.use() == Use.NONE || (dropStuck && it.stage() == Stage.STUCK))) {
        return true;
      }
      // Useful workers give way one at a time, because there may be no room for the new size.
      if (pendingFor(group) > 0) {
        return false;
      }
      int own = placesOf(group.least());
      Map<Size, Integer> held = placesHeld();
      return retireFirst(it -> held.getOrDefault(it.least(), 0) > own + 1)
          || retireFirst(
              it -> it.belongsTo(group.least()) && it.use() == Use.OUTGROWN && hasHadTurn(it));
    }

    /** Retires a worker of the group with the most places, and returns true if one had its turn. */
    private boolean endTurn(Predicate<SharedWorker> inTheWay) {
      Map<Size, Integer> held = placesHeld();
      Optional<SharedWorker> chosen =
          staying.stream()
              .filter(inTheWay.and(this::hasHadTurn))
              .max(Comparator.comparingInt(it -> held.getOrDefault(it.least(), 0)));
      chosen.ifPresent(this::retire);
      if (rules.queued() && chosen.filter(it -> placesOf(it.least()) == 0).isPresent()) {
        // Turns must come to outlast the wait in the queue, or no group would ever run.
        nextRules = rules.withDoubledTurn();
      }
      return chosen.isPresent();
    }

    private boolean hasHadTurn(SharedWorker worker) {
      return (rules.queued() || !worker.isPending()) && hasPassed(rules.turn(), worker.since());
    }

    private boolean retireFirst(Predicate<SharedWorker> test) {
      Optional<SharedWorker> first = staying.stream().filter(test).findFirst();
      first.ifPresent(this::retire);
      return first.isPresent();
    }

    private void retire(SharedWorker worker) {
      staying.remove(worker);
      retired.add(worker.id());
      returning += worker.places();
    }

    /** Returns how many of the group's items have no slot in prospect. It may be negative. */
    private long shortage(GroupRequest group) {
      return group.count() - serving(group).mapToLong(SharedWorker::openSlots).sum();
    }

    private boolean isServed(GroupRequest group) {
      return serving(group).findAny().isPresent();
    }

    private long pendingFor(GroupRequest group) {
      return serving(group).filter(SharedWorker::isPending).count();
    }

    /** Returns the places on which a group can count, including those of added workers. */
    private int placesOf(Size group) {
      return workers().filter(it -> it.belongsTo(group)).mapToInt(SharedWorker::places).sum();
    }

    /** Returns the places that each group could give up. */
    private Map<Size, Integer> placesHeld() {
      return staying.stream()
          .collect(Collectors.toMap(SharedWorker::least, SharedWorker::places, Integer::sum));
    }

    private Stream<SharedWorker> serving(GroupRequest group) {
      return workers().filter(it -> it.serves(group));
    }

    private Stream<SharedWorker> workers() {
      return Stream.concat(staying.stream(), added.stream());
    }

    private boolean hasPassed(Duration time, Instant since) {
      return !now.isBefore(since.plus(time));
    }
  }
}
