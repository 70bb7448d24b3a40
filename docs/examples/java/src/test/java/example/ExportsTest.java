package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import example.Exports.Batch;
import example.Exports.Request;
import io.gleaner.api.FakeContext;
import io.gleaner.api.FakeSummary;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a handler and a final step alone, and then a whole Job with one Redis as both servers. */
class ExportsTest {
  private final Request request = new Request("march", "ada@shop.example");
  private final Set<String> written = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<String> mails = new LinkedBlockingQueue<>();
  private final Exports exports =
      new Exports(
          (folder, batch) -> batch.orders().forEach(order -> written.add(folder + "/" + order)),
          (address, text) -> mails.add(address + ": " + text));

  @Test
  void aBatchIsWrittenToTheRequestedFolder() {
    exports.export(new FakeContext("export-17").withParameters(request), new Batch(List.of(1L, 2L)));

    assertEquals(Set.of("march/1", "march/2"), written);
  }

  @Test
  void aFailureIsMailed() {
    exports.report(new FakeSummary("export-17").withParameters(request).withFailed(1).build());

    assertEquals("ada@shop.example: Your export has failed.", mails.poll());
  }

  @Test
  void anExportRunsOnceAndIsMailed(@TempDir Path data) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Process server =
        new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
            .directory(data.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    URI redis = URI.create("redis://127.0.0.1:" + port + "?durability=none");

    try (GleanerClient gleaner = Gleaner.connect(redis, redis)) {
      exports.serve(gleaner);
      Exports.request(gleaner, 17, request, () -> Stream.of(new Batch(List.of(1L, 2L)), new Batch(List.of(3L))));

      assertEquals("ada@shop.example: Your export is in march.", mails.poll(30, SECONDS));
      assertEquals(Set.of("march/1", "march/2", "march/3"), written);
      assertFalse(Exports.request(gleaner, 17, request, Stream::empty).created());
    } finally {
      server.destroy();
      server.waitFor();
    }
  }
}
