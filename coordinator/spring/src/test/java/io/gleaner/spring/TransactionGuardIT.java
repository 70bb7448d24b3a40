package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class TransactionGuardIT extends ServiceFixture {
  private final PlatformTransactionManager database = new Database();

  /** Has transactions, and no data. */
  private static final class Database extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    protected Object doSuspend(Object transaction) {
      return transaction;
    }

    @Override
    protected void doResume(@Nullable Object transaction, Object suspended) {}

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  record Ordered(String job) {}

  record Listener(GleanerClient client) {
    @TransactionalEventListener
    void on(Ordered event) {
      submitWith(client, event.job());
    }
  }

  private static void submitWith(GleanerClient client, String job) {
    client.job(job).items(List.of(1)).submit();
  }

  private void inTransaction(int propagation, Runnable work) {
    TransactionTemplate template = new TransactionTemplate(database);
    template.setPropagationBehavior(propagation);
    template.executeWithoutResult(_ -> work.run());
  }

  private void afterCommit(Runnable work) {
    inTransaction(
        PROPAGATION_REQUIRED,
        () ->
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void afterCommit() {
                    work.run();
                  }
                }));
  }

  @Test
  void anOpenTransactionThatCanWriteIsRefusedAlsoWithTheServicesOwnClient() {
    GleanerClient own = Gleaner.connect(redis.uri(), redis.uri());
    start(context -> context.registerBean(GleanerClient.class, () -> own));
    Runnable inNewTransaction =
        () -> inTransaction(PROPAGATION_REQUIRES_NEW, () -> submitWith(own, JOB));

    assertThatIllegalStateException()
        .isThrownBy(inNewTransaction::run)
        .withMessageContainingAll(JOB, "after the commit", "Propagation.NOT_SUPPORTED");
    assertThatIllegalStateException().isThrownBy(() -> afterCommit(inNewTransaction));
    assertThat(outside.jobs("*")).isEmpty();
  }

  @Test
  void aSubmissionThatNoRollbackCanUndoIsAllowed() {
    ConfigurableApplicationContext service =
        start(context -> {
          context.registerBean(PlatformTransactionManager.class, () -> database);
          context.registerBean(
              Listener.class, () -> new Listener(context.getBean(GleanerClient.class)));
        });
    GleanerClient client = service.getBean(GleanerClient.class);
    TransactionTemplate readOnly = new TransactionTemplate(database);
    readOnly.setReadOnly(true);

    readOnly.executeWithoutResult(_ -> submitWith(client, "read-only"));
    afterCommit(() -> submitWith(client, "after-commit"));
    inTransaction(
        PROPAGATION_REQUIRED,
        () -> {
          service.publishEvent(new Ordered("listener"));
          inTransaction(PROPAGATION_NOT_SUPPORTED, () -> submitWith(client, "suspended"));
          assertThatIllegalStateException().isThrownBy(() -> submitWith(client, JOB));
        });

    assertThat(outside.jobs("*"))
        .extracting(JobSummary::name)
        .containsExactlyInAnyOrder("read-only", "after-commit", "listener", "suspended");
  }
}
