package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import example.Exports.Batch;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a service's Jobs with one Redis as both servers. */
class ExportsTest {
  private Process server;
  private URI redis;

  @BeforeEach
  void startRedis(@TempDir Path data) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    server =
        new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
            .directory(data.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    redis = URI.create("redis://127.0.0.1:" + port + "?durability=none");
  }

  @AfterEach
  void stopRedis() throws InterruptedException {
    server.destroy();
    server.waitFor();
  }

  @Test
  void anExportRunsOnceAndIsMailed() throws Exception {
    Set<Long> exported = ConcurrentHashMap.newKeySet();
    CompletableFuture<JobSummary> mail = new CompletableFuture<>();

    try (GleanerClient gleaner = Gleaner.connect(redis, redis)) {
      Exports exports = new Exports(gleaner);
      exports.serve(batch -> exported.addAll(batch.orders()), mail::complete);
      exports.request(17, () -> Stream.of(new Batch(List.of(1L, 2L)), new Batch(List.of(3L))));

      assertEquals(JobSummary.State.COMPLETE, mail.get(30, TimeUnit.SECONDS).state());
      assertEquals(Set.of(1L, 2L, 3L), exported);
      assertFalse(exports.request(17, Stream::empty).created());
    }
  }
}
