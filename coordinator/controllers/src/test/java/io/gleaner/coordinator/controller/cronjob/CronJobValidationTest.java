package io.gleaner.coordinator.controller.cronjob;

import static io.gleaner.coordinator.controller.cronjob.CronCourse.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.gleaner.coordinator.controller.cronjob.CronJobSpec.ConcurrencyPolicy;
import io.gleaner.coordinator.controller.job.spec.ValidationError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CronJobValidationTest {
  @Test
  void aScheduleIsRequired() {
    assertThat(texts("hello", json(""))).containsExactly("spec.schedule: Required value");
    assertThat(CronJobValidation.ofNew("a", JsonNodeFactory.instance.objectNode()))
        .extracting(ValidationError::field)
        .containsExactly("spec.schedule");
  }

  @Test
  void everyWrongFieldIsNamedInTheApiServersOrder() {
    JsonNode spec =
        json(
            "x",
            "timeZone",
            "Local",
            "startingDeadlineSeconds",
            -1L,
            "concurrencyPolicy",
            "no",
            "successfulJobsHistoryLimit",
            -2,
            "failedJobsHistoryLimit",
            -3);
    List<ValidationError> errors = CronJobValidation.ofNew("Hello", spec);
    assertThat(errors)
        .extracting(ValidationError::field)
        .containsExactly(
            "metadata.name",
            "spec.schedule",
            "spec.startingDeadlineSeconds",
            "spec.timeZone",
            "spec.concurrencyPolicy",
            "spec.successfulJobsHistoryLimit",
            "spec.failedJobsHistoryLimit");
    assertThat(ValidationError.answer("CronJob.batch", "Hello", errors))
        .startsWith(
            "CronJob.batch \"Hello\" is invalid: [metadata.name: Invalid value: \"Hello\": ")
        .endsWith("-3: must be greater than or equal to 0]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UTC",
        "Etc/UTC",
        "Europe/Berlin",
        "Etc/GMT+5",
        "GMT-0",
        "EST",
        "America/Port-au-Prince"
      })
  void zonesOfTheDatabaseAreAccepted(String zone) {
    assertThat(zone(zone)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "europe/berlin",
        "Europe",
        "+01:00",
        "Z",
        "UTC+1",
        "Europe//Berlin",
        "/etc",
        "../UTC",
        "SystemV/PST8",
        "PST",
        "Europe/Berlin "
      })
  void otherZonesAreNot(String zone) {
    assertThat(zone(zone))
        .containsExactly(
            "spec.timeZone: Invalid value: \"" + zone + "\": unknown time zone " + zone);
  }

  @Test
  void theZoneMustBeExplicit() {
    assertThat(zone("Local"))
        .containsExactly(
            "spec.timeZone: Invalid value: \"Local\": timeZone must be an explicit time zone as"
                + " defined in https://www.iana.org/time-zones");
    assertThat(zone("local")).hasSize(2);
    assertThat(zone(""))
        .containsExactly(
            "spec.timeZone: Invalid value: \"\": timeZone must be nil or non-empty string");
  }

  @Test
  void fiftyTwoCharactersAreTheLongestName() {
    assertThat(texts("a".repeat(52), json("@daily"))).isEmpty();
    assertThat(texts("a".repeat(53), json("@daily")))
        .singleElement()
        .asString()
        .endsWith("must be no more than 52 characters");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Hello", "-a", "a-", "a..b", "a_b", "\u00e4"})
  void namesAreThoseOfKubernetes(String name) {
    assertThat(CronJobValidation.ofNew(name, json("@daily")))
        .extracting(ValidationError::field)
        .containsExactly("metadata.name");
  }

  @Test
  void aScheduleThatAlwaysHadATimeZoneMayKeepIt() {
    JsonNode zoned = json("TZ=UTC * * * * *");
    assertThat(CronJobValidation.ofChanged(CronCourse.spec("* * * * *"), zoned)).hasSize(1);
    assertThat(CronJobValidation.ofChanged(CronJobSpec.read(zoned), zoned)).isEmpty();
    JsonNode both = json("TZ=UTC * * * * *", "timeZone", "UTC");
    assertThat(CronJobValidation.ofChanged(CronJobSpec.read(both), both))
        .extracting(ValidationError::message)
        .containsExactly(
            "Invalid value: \"TZ=UTC * * * * *\": cannot use both timeZone field and TZ or CRON_TZ"
                + " in schedule");
  }

  @Test
  void defaultsAreThoseOfKubernetes() {
    assertThat(CronCourse.spec("* * * * *"))
        .isEqualTo(new CronJobSpec("* * * * *", null, null, ConcurrencyPolicy.ALLOW, false, 3, 1));
  }

  private static List<String> zone(String zone) {
    return texts("hello", json("* * * * *", "timeZone", zone));
  }

  private static List<String> texts(String name, JsonNode spec) {
    return CronJobValidation.ofNew(name, spec).stream().map(ValidationError::text).toList();
  }
}
