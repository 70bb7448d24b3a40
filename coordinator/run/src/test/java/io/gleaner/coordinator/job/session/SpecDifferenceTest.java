package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Applier;
import io.gleaner.settings.Setting.Resuming;
import io.gleaner.settings.Settings;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Resuming a Job with another value of a setting does what the setting's declaration says. */
@NullMarked
class SpecDifferenceTest {
  static List<Setting<?>> settings() {
    return JobSettings.all();
  }

  @ParameterizedTest
  @MethodSource("settings")
  void aChangeIsAcceptedOrRefusedAsDeclared(Setting<?> setting) {
    // Another class path is compared with a first one, because adding one replaces the command.
    Settings first =
        setting.equals(JobSettings.CLASSPATH)
            ? Settings.NONE.with(JobSettings.CLASSPATH, "first.jar")
            : Settings.NONE;
    LedgerSpec before = spec(first);
    LedgerSpec after = spec(withSample(setting));

    assertThat(resumes(before, after, /* newCommand= */ false))
        .isEqualTo(setting.resuming() == Resuming.MAY_CHANGE);
    assertThat(resumes(before, after, /* newCommand= */ true))
        .isEqualTo(setting.resuming() != Resuming.FIXED);
    if (setting.applier() == Applier.LEDGER) {
      assertThat(after).as("the ledger stores the setting").isNotEqualTo(before);
    }
  }

  @Test
  void aCountIsAChangeOnlyIfAnEarlierReleasePutAColumnInItsPlace() {
    JobDescription job =
        JobDescription.of(
            ItemFormat.CSV,
            List.of(Bytes.utf8("grep -E '[0-9]{2}' {file}")),
            Settings.NONE.with(JobSettings.COLUMNS, true));
    LedgerSpec narrow = withFirstItem(job, "{\"file\":\"a\"}");
    LedgerSpec wide = withFirstItem(job, "{\"file\":\"a\",\"n\":\"1\"}");
    LedgerSpec released =
        wide.withParameters(JobParameters.text(job.format(), job.handler(), job.command()));

    assertThat(SpecDifference.isNone(released, narrow)).isTrue();
    assertThat(SpecDifference.ofCommand(released, wide))
        .singleElement()
        .asString()
        .contains("a count");
    assertThat(resumes(released, wide, /* newCommand= */ false)).isFalse();
    assertThat(resumes(released, wide, /* newCommand= */ true)).isTrue();
    assertThat(SpecDifference.isNone(narrow, wide)).isTrue();
    assertThat(SpecDifference.isNone(narrow, job.ledgerSpec(InputRule.RAW))).isTrue();
  }

  private static LedgerSpec withFirstItem(JobDescription job, String item) {
    return job.ledgerSpec(InputRule.RAW, () -> Optional.of(Bytes.utf8(item)));
  }

  /** Returns settings in which this one has a value other than its default. */
  private static <T> Settings withSample(Setting<T> setting) {
    String text =
        setting.equals(JobSettings.WARN_SIGNAL)
            ? "USR1@7s"
            : switch (setting.type().fieldType()) {
              case "boolean" -> "true";
              case "duration" -> "7s";
              case "rate" -> "7/s";
              case "size" -> "7,7,7";
              case "[]ExitRule" -> "7=Ignore";
              default ->
                  setting.equals(JobSettings.ITEM_USE)
                      ? "OMITTED"
                      : setting.equals(JobSettings.HANDLER) ? "stream" : "16";
            };
    return Settings.NONE.with(setting, setting.type().fromField(List.of(text)));
  }

  /** The default chunk size is held constant, because it depends on the kind of handler. */
  private static LedgerSpec spec(Settings settings) {
    JobDescription job = JobDescription.of(ItemFormat.LINES, List.of(Bytes.utf8("cat")), settings);
    return job.policy()
        .ledgerSpec(
            JobParameters.text(job.format(), job.handler(), job.command()), Chunk.SIZE, false);
  }

  private static boolean resumes(LedgerSpec before, LedgerSpec after, boolean newCommand) {
    try {
      SpecDifference.check(new JobName("a"), before, after, newCommand);
      return true;
    } catch (GleanerException e) {
      return false;
    }
  }
}
