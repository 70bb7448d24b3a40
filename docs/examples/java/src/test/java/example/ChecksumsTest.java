package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.Result;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class ChecksumsTest {
  @Test
  void eachFileGetsItsChecksum(@TempDir Path folder) throws Exception {
    Path digits = Files.writeString(folder.resolve("nine digits"), "123456789");
    Path empty = Files.createFile(folder.resolve("empty"));
    List<String> lines = new ArrayList<>();

    JobSummary end = Checksums.compute(List.of(digits, empty), lines::add);

    assertEquals(List.of("930766865 9 " + digits, "4294967295 0 " + empty), lines);
    assertEquals(JobSummary.State.COMPLETE, end.state());
  }

  @Test
  void aHandlerOfThisProjectRunsInTheWorkers() {
    try (Job job = Gleaner.job().items(List.of("a", "b")).handler(Shout.class).start()) {
      assertEquals(List.of("A", "B"), job.resultsInOrder().map(Result::output).toList());
    }
  }

  public static final class Shout implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return Bytes.utf8(item.text().toUpperCase(Locale.ROOT));
    }
  }
}
