package io.gleaner.worker.state;

import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** What the ledger has told a worker about its Job, and which requests it has yet to answer. */
final class LedgerSession {
  // Until the worker is registered, uid is empty and spec and view are null.
  private String uid = "";
  private @Nullable LedgerSpec spec;
  private @Nullable JobView view;

  /** The latest known epoch, which increases when Redis restarts or the Job is reopened. */
  private long epoch;

  /** True from the news of a restart or a new epoch until a heartbeat has regained the leases. */
  private boolean regaining;

  /**
   * The kinds of requests that are waiting for a reply. For most kinds, only one request is in
   * flight at a time.
   */
  private PSet<Class<?>> awaited = HashTreePSet.empty();

  /** How many exchanges are waiting for a reply, including those that are held back. */
  private int exchanges;

  /** The requests to send once the leases are regained. */
  private PVector<LedgerRequest.OfHolder> toResend = TreePVector.empty();

  LedgerSession copy() {
    LedgerSession copy = new LedgerSession();
    copy.uid = uid;
    copy.spec = spec;
    copy.view = view;
    copy.epoch = epoch;
    copy.regaining = regaining;
    copy.awaited = awaited;
    copy.exchanges = exchanges;
    copy.toResend = toResend;
    return copy;
  }

  String uid() {
    return uid;
  }

  @Nullable LedgerSpec spec() {
    return spec;
  }

  @Nullable JobView view() {
    return view;
  }

  long epoch() {
    return epoch;
  }

  boolean regaining() {
    return regaining;
  }

  PSet<Class<?>> awaited() {
    return awaited;
  }

  int exchanges() {
    return exchanges;
  }

  PVector<LedgerRequest.OfHolder> toResend() {
    return toResend;
  }

  void registered(String jobUid, LedgerSpec jobSpec, long jobEpoch) {
    uid = jobUid;
    spec = jobSpec;
    epoch = jobEpoch;
    regaining = false;
  }

  void updateSpec(LedgerSpec latest) {
    spec = latest;
  }

  /** Stores the Job's latest state, and returns true if that belongs to another epoch. */
  boolean updateView(JobView latest) {
    boolean newEpoch = latest.epoch() != epoch;
    view = latest;
    epoch = latest.epoch();
    regaining |= newEpoch;
    return newEpoch;
  }

  void forgetView() {
    view = null;
  }

  void expectReply(Class<? extends LedgerRequest> kind) {
    awaited = awaited.plus(kind);
  }

  void beginExchange() {
    exchanges++;
  }

  void answered(Class<? extends LedgerRequest> kind) {
    if (kind != LedgerRequest.Exchange.class || --exchanges == 0) {
      awaited = awaited.minus(kind);
    }
  }

  void restarted() {
    regaining = true;
  }

  void recovered(long newEpoch) {
    epoch = newEpoch;
  }

  void holdBack(LedgerRequest.OfHolder request) {
    toResend = toResend.plus(request);
  }

  /** Notes that the leases are regained, and returns the requests that were held back. */
  List<LedgerRequest.OfHolder> regained() {
    List<LedgerRequest.OfHolder> heldBack = toResend;
    regaining = false;
    toResend = TreePVector.empty();
    return heldBack;
  }
}
