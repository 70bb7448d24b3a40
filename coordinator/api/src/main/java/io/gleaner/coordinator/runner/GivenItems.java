package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.InputRule;

/** The items of a builder, as the list that is compared with a Job's earlier results. */
final class GivenItems implements ListInput {
  private final Items items;
  private final Notices notices;
  private InputRule rule;

  GivenItems(Items items, Notices notices) {
    this.items = items;
    this.notices = notices;
    this.rule = items.wantedRule();
  }

  @Override
  public InputRule wantedRule() {
    return rule;
  }

  @Override
  public void follow(InputRule stored) {
    rule = stored;
  }

  @Override
  public ItemCursor read(boolean hasResults) {
    return items.read(rule, notices);
  }

  @Override
  public boolean canReadAgain() {
    return items.canReadAgain();
  }
}
