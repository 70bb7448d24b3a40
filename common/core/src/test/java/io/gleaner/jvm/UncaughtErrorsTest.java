package io.gleaner.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class UncaughtErrorsTest {
  @Test
  void a_thread_that_runs_out_of_memory_ends_the_program_with_a_sentence() throws Exception {
    Process program = start(Program.class);

    assertThat(said(program)).startsWith("out of memory (Java heap space).").hasLineCount(1);
    assertThat(program.waitFor()).isEqualTo(1);
  }

  @Test
  void a_thread_that_a_handler_has_started_may_fail_without_ending_the_worker() throws Exception {
    Process program = start(WithHandler.class);

    assertThat(said(program)).contains("IllegalStateException: the handler's own");
    assertThat(program.waitFor()).isZero();
  }

  private static Process start(Class<?> program) throws IOException {
    return new ProcessBuilder(TestJvm.command("-Xmx32m", program.getName()))
        .redirectErrorStream(true)
        .start();
  }

  private static String said(Process program) throws IOException {
    return new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Its main thread waits for another for ever. */
  static final class Program {
    @SuppressWarnings("ModifiedButNotUsed") // only to fill the heap
    public static void main(String[] args) throws InterruptedException {
      UncaughtErrors.onUncaughtErrors(System.out::println);
      List<byte[]> hoard = new ArrayList<>();
      new Thread(
              () -> {
                while (true) {
                  hoard.add(new byte[1 << 20]);
                }
              })
          .start();
      new CountDownLatch(1).await();
    }
  }

  /** Its main thread goes on after another one has failed. */
  static final class WithHandler {
    public static void main(String[] args) throws InterruptedException {
      UncaughtErrors.onUncaughtErrors(System.out::println);
      Thread own =
          new Thread(() -> {
            throw new IllegalStateException("the handler's own");
          });
      own.setContextClassLoader(new URLClassLoader(new URL[0]));
      own.start();
      own.join();
    }
  }
}
