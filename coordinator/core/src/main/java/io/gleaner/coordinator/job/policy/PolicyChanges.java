package io.gleaner.coordinator.job.policy;

import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.util.List;

/** Compares the settings that the ledger has had for a Job's name at two times. */
public final class PolicyChanges {
  private PolicyChanges() {}

  /** Returns a phrase such as "--rate from 5/s to none" for each setting that differs. */
  public static List<String> between(LedgerSpec before, LedgerSpec after, Naming naming) {
    Settings old = JobPolicy.storedIn(before).values();
    Settings now = JobPolicy.storedIn(after).values();
    return JobSettings.all().stream()
        .filter(setting -> setting.applier() == Setting.Applier.LEDGER)
        .filter(setting -> !setting.describeIn(old).equals(setting.describeIn(now)))
        .map(setting ->
            "%s from %s to %s"
                .formatted(naming.of(setting), setting.describeIn(old), setting.describeIn(now)))
        .toList();
  }
}
