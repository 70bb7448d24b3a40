package io.gleaner.coordinator.embedded;

import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.disk.FileErrors;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/**
 * Embedded servers on a temporary copy of a Job's data, for a command that only reads while the
 * owner of the state folder is silent. Whatever is changed in them is lost.
 */
public final class CopiedServers implements PrivateServers {
  private final StateFolder copy;
  private final EmbeddedServers servers;

  private CopiedServers(StateFolder copy, EmbeddedServers servers) {
    this.copy = copy;
    this.servers = servers;
  }

  /** Copies the data and starts the servers, without changing anything in the state folder. */
  public static CopiedServers start(StateFolder folder, Map<String, String> env) {
    StateFolder copy;
    try {
      copy =
          new StateFolder(folder.job(), Files.createTempDirectory("gleaner-copy").toAbsolutePath());
    } catch (IOException e) {
      throw FileErrors.writing("a temporary copy of the Job's data", e);
    }
    try {
      new RedisData(folder).copyTo(copy);
      folder
          .note(RedisBinary.PROGRAM_FILE)
          .ifPresent(it -> copy.write(RedisBinary.PROGRAM_FILE, it));
      return new CopiedServers(copy, EmbeddedServers.start(copy, env));
    } catch (RuntimeException e) {
      copy.remove();
      throw e;
    }
  }

  @Override
  public Endpoints endpoints() {
    return servers.endpoints();
  }

  @Override
  public void requireUp() {
    servers.requireUp();
  }

  @Override
  public boolean openedAlone() {
    return servers.openedAlone();
  }

  @Override
  public boolean mayHaveTwin() {
    return true;
  }

  @Override
  public void close() {
    try {
      servers.close();
    } finally {
      copy.remove();
    }
  }
}
