package io.gleaner.coordinator.plan;

import java.util.AbstractList;
import java.util.Objects;

/** A compact list of identities, which can only grow. An item without columns takes eight bytes. */
public final class Identities extends AbstractList<Identity> {
  private final LongColumn wholes = new LongColumn();
  private final LongColumn cells = new LongColumn();
  private final LongColumn names = new LongColumn();
  private int size;

  @Override
  public boolean add(Identity item) {
    wholes.set(size, item.whole());
    cells.set(size, item.cells() ^ item.whole());
    names.set(size++, item.name());
    return true;
  }

  @Override
  public Identity get(int index) {
    long whole = wholes.get(Objects.checkIndex(index, size));
    return new Identity(whole, cells.get(index) ^ whole, names.get(index));
  }

  @Override
  public int size() {
    return size;
  }
}
