package io.gleaner.coordinator.store;

import io.gleaner.disk.AppendChannel;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Path;

/**
 * Writes a new {@link ResultLog} from the results of another, whose items have moved or were
 * edited.
 */
public final class LogRewriter implements AutoCloseable {
  private final AppendChannel out;
  private final ResultEncoder encoder;
  private final OutputFolder outputs;
  private long number;

  /** Creates the file, which must not exist. */
  public LogRewriter(Path file, String job, String uid) {
    this.out = new AppendChannel(file);
    this.encoder = new ResultEncoder(job, uid);
    this.outputs = OutputFolder.beside(file, /* own= */ true);
  }

  /** Appends a result as that of the given item. */
  public void append(ItemResult result, WorkItem item) {
    encoder.append(outputs.keep(result.as(number++, item.index(), item.body())), out);
  }

  /**
   * Does what {@link #append} does, but faster, for a done result that is in a log and has no large
   * output.
   */
  public void copy(ResultLog log, long offset, WorkItem item) {
    encoder.appendAs(log.lineAt(offset), number++, item, out);
  }

  /** Returns the offset of the next line. */
  public long length() {
    return out.length();
  }

  /** Makes the log durable. */
  public void sync() {
    out.sync();
  }

  @Override
  public void close() {
    out.close();
  }
}
