package io.gleaner.queue.list;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes a list that the ledger keeps. It has neither a connection nor a thread of its own.
 *
 * <p>An item leaves the list in the step that ends it, and found items join it in the step that
 * commits their finder. So an acknowledgement only frees the lane's credit, and a lost request only
 * delays an item by a short lease.
 */
public final class ListConsumer implements ItemConsumer {
  private static final Logger LOG = LoggerFactory.getLogger(ListConsumer.class);

  /** Other workers may give items back or find some, which is noticed after this time. */
  private static final long POLL_MILLIS = 500;

  private static final int MAX_PER_REQUEST = 1_000;

  private final Ledger ledger;
  private final String uid;
  private final long inputItems;
  private final boolean speculates;
  private final Lanes operations = new Operations();
  private final SortedMap<Integer, Lane> lanes = new TreeMap<>();

  /** The indexes of all deliveries, which are also their tags. */
  private final Set<Long> delivered = new HashSet<>();

  private final List<Long> toReturn = new ArrayList<>();
  private Consumer<QueueEvent> listener = event -> {};
  private boolean asking;
  private boolean closed;

  /** True if items were found after the request that is under way. */
  private boolean mayHaveChanged;

  /** Stands for the pause after a reply without further items, or is null if there is none. */
  private @Nullable Object pause;

  /** How many of the items that were given back are still left for other workers to take. */
  private int leftToOthers;

  private static final class Lane {
    final Set<Long> held = new HashSet<>();
    int credit;

    Lane(int credit) {
      this.credit = credit;
    }

    int room() {
      return Math.max(0, credit - held.size());
    }
  }

  /**
   * Prepares to consume the list of a Job whose seal is durable.
   *
   * @param inputItems the number of submitted items, after which the found ones follow
   * @param speculates whether an item may be given back for another worker's second attempt
   */
  public ListConsumer(Ledger ledger, String uid, long inputItems, boolean speculates) {
    this.ledger = ledger;
    this.uid = uid;
    this.inputItems = inputItems;
    this.speculates = speculates;
  }

  @Override
  public synchronized void start(Consumer<QueueEvent> events) {
    listener = events;
    events.accept(new QueueEvent.KeptByLedger());
    events.accept(new QueueEvent.Up());
  }

  @Override
  public void withLanes(Consumer<Lanes> call) {
    synchronized (this) {
      call.accept(operations);
    }
    exchange();
  }

  /** Gives items back and asks for more, if there is a need. The lock must not be held. */
  private void exchange() {
    LedgerRequest.TakeListed request = nextRequest();
    if (request != null) {
      ledger
          .send(request)
          .thenCompose(this::confirmed)
          .whenComplete((reply, error) -> {
            if (error != null) {
              // The worker reports the problems of this connection itself.
              LOG.debug("no items can be taken from the list", error);
            }
            answered(request, reply);
            exchange();
          });
    }
  }

  private synchronized LedgerRequest.@Nullable TakeListed nextRequest() {
    boolean waits = pause != null || leftToOthers > 0;
    int room = waits ? 0 : lanes.values().stream().mapToInt(Lane::room).sum();
    // A closed consumer cannot wait for a reply, because its ledger is about to be closed too.
    if ((asking && !closed) || (room == 0 && toReturn.isEmpty())) {
      return null;
    }
    asking = true;
    var request =
        new LedgerRequest.TakeListed(List.copyOf(toReturn), Math.min(room, MAX_PER_REQUEST));
    toReturn.clear();
    return request;
  }

  /** If Redis lost the commit of a finder, other items would get the indexes of its found ones. */
  private CompletionStage<LedgerReply> confirmed(LedgerReply reply) {
    boolean hasFound =
        reply instanceof LedgerReply.Listed listed
            && listed.items().stream().anyMatch(item -> item.index() >= inputItems);
    return hasFound
        ? ledger.barrier().thenApply(passed -> reply)
        : CompletableFuture.completedFuture(reply);
  }

  private synchronized void answered(
      LedgerRequest.TakeListed request, @Nullable LedgerReply reply) {
    asking = false;
    if (!(reply instanceof LedgerReply.Listed listed)) {
      pauseFor(POLL_MILLIS);
      return;
    }
    listed.items().stream().filter(it -> !delivered.contains(it.index())).forEach(this::deliver);
    if (listed.waitMillis() == 0) {
      pause = null;
    } else if (request.most() > 0 && !mayHaveChanged) {
      pauseFor(listed.waitMillis() < 0 ? POLL_MILLIS : Math.min(listed.waitMillis(), POLL_MILLIS));
    }
    mayHaveChanged = false;
  }

  private void deliver(WorkItem item) {
    for (Map.Entry<Integer, Lane> lane : lanes.entrySet()) {
      if (lane.getValue().room() > 0) {
        lane.getValue().held.add(item.index());
        delivered.add(item.index());
        DeliveryId id = new DeliveryId(lane.getKey(), item.index());
        listener.accept(new QueueEvent.Delivered(new Delivery(id, uid, item)));
        return;
      }
    }
    toReturn.add(item.index());
  }

  private void pauseFor(long millis) {
    Object begun = new Object();
    pause = begun;
    after(millis, () -> pause = begun.equals(pause) ? null : pause);
  }

  private void after(long millis, Runnable change) {
    Executor later =
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
    later.execute(() -> {
      synchronized (this) {
        change.run();
      }
      exchange();
    });
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      List.copyOf(lanes.keySet()).forEach(operations::close);
    }
    exchange();
  }

  /** Its methods are called with the consumer's lock. */
  private final class Operations implements Lanes {
    @Override
    public void open(int lane, int credit) {
      lanes.put(lane, new Lane(credit));
    }

    @Override
    public void cancel(int lane) {
      Lane known = lanes.get(lane);
      if (known != null) {
        known.credit = 0;
      }
    }

    @Override
    public void close(int lane) {
      Lane known = lanes.remove(lane);
      if (known != null) {
        delivered.removeAll(known.held);
        toReturn.addAll(known.held);
      }
    }

    @Override
    public void acknowledge(DeliveryId delivery) {
      settle(delivery);
    }

    @Override
    public void giveBack(DeliveryId delivery) {
      if (settle(delivery)) {
        toReturn.add(delivery.tag());
        if (speculates) {
          // The next request would take the item again, before any other worker has asked.
          leftToOthers++;
          after(2 * POLL_MILLIS, () -> leftToOthers--);
        }
      }
    }

    @Override
    public void setAside(DeliveryId delivery, String why) {
      if (settle(delivery)) {
        listener.accept(new QueueEvent.Settled(delivery, why));
      }
    }

    @Override
    public void unpack(DeliveryId delivery, List<WorkItem> items) {
      pause = null;
      mayHaveChanged = asking;
      setAside(delivery, "");
    }

    private boolean settle(DeliveryId delivery) {
      Lane lane = lanes.get(delivery.lane());
      return lane != null && lane.held.remove(delivery.tag()) && delivered.remove(delivery.tag());
    }
  }
}
