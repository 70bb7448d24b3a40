package io.gleaner.coordinator.results.output;

/**
 * A table of all results, which is written at the end, provided that the log was ever up to date.
 */
public final class TableDestination implements Destination {

  private final Results results;
  private final ResultTable table;
  private boolean current;

  /** Creates the destination without touching the table. */
  public TableDestination(Results results, ResultTable table) {
    this.results = results;
    this.table = table;
  }

  @Override
  public void open(boolean whole) {
    // This finds the lines that are damaged within, before the results are checked.
    results.log().read(0, entry -> {});
    if (whole) {
      table.announceReplacement(results.log());
    }
  }

  @Override
  public void update() {
    current = true;
  }

  @Override
  public void finish(boolean whole) {
    if (current) {
      results.requireNotReplaced();
      table.write(results.log(), whole);
    }
  }
}
