package io.gleaner.faults.ssh;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Makes a test, or a class of tests, wait until no other JVM of the build uses the test hosts. The
 * SSH hosts and the Slurm cluster share their keys and host names, which each start rewrites.
 */
public final class ExclusiveHosts implements BeforeAllCallback, BeforeEachCallback {

  private static final Path LOCK = Path.of("target/test-hosts.lock");

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    lock(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    lock(context);
  }

  /** JUnit closes the stored channel at the end of the context, which releases the lock. */
  private static void lock(ExtensionContext context) throws IOException {
    ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.GLOBAL);
    if (store.get(LOCK) == null) {
      FileChannel file = FileChannel.open(LOCK, CREATE, WRITE);
      store.put(LOCK, file);
      file.lock();
    }
  }
}
