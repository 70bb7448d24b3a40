package io.gleaner.spring;

import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Refuses a submission whose items could run before a commit, or after a rollback. */
final class TransactionGuard {
  private TransactionGuard() {}

  static void check(String job) {
    // Spring ends the synchronization before afterCompletion and @TransactionalEventListener.
    if (TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
        && !isInAfterCommit()) {
      throw new IllegalStateException(
          "Job %s cannot be submitted inside a transaction that can write, because its items would run before the commit, and also after a rollback. Submit it after the commit, for example in a @TransactionalEventListener. If the Job does not depend on the transaction, submit it in a method with @Transactional(propagation = Propagation.NOT_SUPPORTED)."
              .formatted(job));
    }
  }

  /**
   * During {@code afterCommit}, Spring's state is still that of an open transaction, so only the
   * stack shows the difference. A new transaction that such a callback begins has callbacks of its
   * own, and so does not count.
   */
  private static boolean isInAfterCommit() {
    List<TransactionSynchronization> callbacks =
        TransactionSynchronizationManager.getSynchronizations();
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
            frames
                .filter(frame -> frame.getMethodName().equals("afterCommit"))
                .map(StackWalker.StackFrame::getDeclaringClass)
                .anyMatch(caller -> callbacks.stream().anyMatch(caller::isInstance)));
  }
}
