package io.gleaner.spring;

import io.gleaner.api.GleanerClient;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * Knows the clients that the context has created, including the service's own, and gives each the
 * {@link TransactionGuard}. A {@code @MockitoBean} is not among them, because Spring puts it in the
 * place of a bean without processing it. So the starter never calls such a mock by itself.
 */
final class ClientBeans implements BeanPostProcessor {
  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          ClientBeans.class.getClassLoader());

  private final Map<String, GleanerClient> created = new ConcurrentHashMap<>();

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof GleanerClient client) {
      created.put(name, client);
      if (HAS_TRANSACTIONS) {
        client.beforeSubmit(TransactionGuard::check);
      }
    }
    return bean;
  }

  Collection<GleanerClient> created() {
    return created.values();
  }

  /** Returns whether a test has replaced a client. */
  boolean anyIsReplaced(ListableBeanFactory beans) {
    return beans.getBeansOfType(GleanerClient.class).keySet().stream()
        .anyMatch(name -> !created.containsKey(name));
  }
}
