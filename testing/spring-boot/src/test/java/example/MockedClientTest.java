package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.verifyNoInteractions;

import io.gleaner.api.GleanerClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** A user's test that mocks the client, although a bean builds a worker with it. */
@SpringBootTest(properties = {"gleaner.workers.enabled=false", "gleaner.broker=", "gleaner.ledger="})
@DirtiesContext
class MockedClientTest {
  @MockitoBean GleanerClient gleaner;
  @Autowired ApplicationContext context;

  @Test
  void theServiceStartsWithoutCallingTheMock() {
    assertThat(context.getBean(GleanerClient.class)).isSameAs(gleaner);
    verifyNoInteractions(gleaner);
  }
}
