package io.gleaner.config;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The workers that a Job's runs have started on their own machine, which die with their run. Each
 * has an empty file that it keeps locked, so that a later process can prove its death and need not
 * wait for its leases. If a file cannot be written or locked, those leases merely have to expire.
 */
public record LocalWorkers(Path folder) {

  /** A process must not probe its own locks, because closing the probe would release them. */
  private static final Set<String> IN_THIS_PROCESS = ConcurrentHashMap.newKeySet();

  /** Shows that a worker is alive, until it is closed or the process ends. */
  public interface Presence extends AutoCloseable {
    @Override
    void close();
  }

  /** Records a worker of this process, before it registers with the ledger. */
  public Presence enter(String id) {
    IN_THIS_PROCESS.add(id);
    try {
      FileChannel file =
          FileChannel.open(Files.createDirectories(folder).resolve(id), CREATE, WRITE);
      try {
        file.lock();
      } catch (IOException e) {
        file.close();
        throw e;
      }
      return () -> leave(id, file);
    } catch (IOException e) {
      forget(id);
      return () -> {};
    }
  }

  private static void leave(String id, FileChannel file) {
    try {
      file.close();
      IN_THIS_PROCESS.remove(id);
    } catch (IOException e) {
      // The lock ends with this process.
    }
  }

  /** Returns the ids of the recorded workers, dead or alive. */
  public List<String> ids() {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns true if a worker that has registered with the ledger is known to have exited. */
  public boolean hasExited(String id) {
    synchronized (IN_THIS_PROCESS) {
      if (IN_THIS_PROCESS.contains(id)) {
        return false;
      }
      try (FileChannel file = FileChannel.open(folder.resolve(id), WRITE)) {
        return file.tryLock() != null;
      } catch (IOException e) {
        return false;
      }
    }
  }

  /** Removes the record of a worker that the ledger no longer knows. */
  public void forget(String id) {
    OwnPath.ifNamedAfter(folder.resolve(id), id).ifPresent(OwnPath::deleteQuietly);
  }
}
