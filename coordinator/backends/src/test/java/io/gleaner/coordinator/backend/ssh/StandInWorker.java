package io.gleaner.coordinator.backend.ssh;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Stands in for a worker: records its pid under its id, and waits for the end of its input. */
public final class StandInWorker {
  private StandInWorker() {}

  public static void main(String[] args) throws IOException {
    String id = args[List.of(args).indexOf("--id") + 1];
    Path folder = Path.of(System.getProperty("pids"));
    Files.writeString(folder.resolve(id), Long.toString(ProcessHandle.current().pid()));
    Files.move(folder.resolve(id), folder.resolve(id + ".pid"));
    System.in.transferTo(OutputStream.nullOutputStream());
  }
}
