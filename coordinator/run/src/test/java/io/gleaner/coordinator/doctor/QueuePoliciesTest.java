package io.gleaner.coordinator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.failure.Finding;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of a broker's policies take items out of a queue. */
class QueuePoliciesTest {
  @Test
  void ofAllThatMatchTheOneWithTheHighestPriorityCounts() throws IOException {
    assertThat(
            losing(policy("a", "queues", 0, "message-ttl", 5), policy("b", "all", 1, "expires", 9)))
        .extracting(Finding::remedy)
        .containsExactly("rabbitmqctl clear_policy -p '/' 'b'");
  }

  @Test
  void whatIsForOtherQueuesHidesNothing() throws IOException {
    assertThat(
            losing(
                policy("mine", "quorum_queues", 0, "message-ttl", 5),
                policy("log", "streams", 1, "max-length-bytes", 9),
                policy("old", "classic_queues", 2, "expires", 9)))
        .extracting(Finding::remedy)
        .containsExactly("rabbitmqctl clear_policy -p '/' 'mine'");
  }

  @Test
  void aDeliveryLimitBelowZeroIsNone() throws IOException {
    assertThat(losing(policy("none", "queues", 0, "delivery-limit", -1))).isEmpty();
  }

  @Test
  void aLengthLimitThatRejectsIsReportedButNoProblem() throws IOException {
    QueuePolicies.Effects effects = effects(limited("reject-publish"), "");
    assertThat(effects.problems()).isEmpty();
    assertThat(effects.limits()).singleElement().asString().contains("max-length of 200", "waits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop-head", "reject-publish-dlx"})
  void aLengthLimitThatDropsIsAProblem(String overflow) throws IOException {
    assertThat(losing(limited(overflow)))
        .singleElement()
        .asString()
        .contains("with overflow " + overflow, "\"reject-publish\"");
  }

  @Test
  void anOperatorsLimitFollowsTheOverflowOfTheOrdinaryPolicy() throws IOException {
    String operators = policy("op", "queues", 0, "max-length-bytes", 9);
    assertThat(effects(limited("reject-publish"), operators).problems()).isEmpty();
    assertThat(effects(limited("drop-head"), operators).problems())
        .last()
        .asString()
        .contains("with overflow drop-head", "clear_operator_policy -p '/' 'op'");
  }

  @ParameterizedTest
  @CsvSource({
    "expires, 2419200000, has no worker",
    "message-ttl, 1209600000, waits in the queue",
    "delivery-limit, 1000000000, redelivered",
    "max-length, 200, --queue-type classic"
  })
  void aLimitUnderWhichARunIsSafeIsReportedButNoProblem(String setting, long value, String note)
      throws IOException {
    QueuePolicies.Effects effects = effects(policy("hosted", "all", 0, setting, value), "");
    assertThat(effects.problems()).isEmpty();
    assertThat(effects.limits()).singleElement().asString().contains(setting, note);
  }

  private static List<Finding> losing(String... policies) throws IOException {
    return effects(String.join(",", policies), "").problems();
  }

  private static QueuePolicies.Effects effects(String policies, String operatorPolicies)
      throws IOException {
    JsonMapper json = new JsonMapper();
    return QueuePolicies.effects(
        "gleaner.pi",
        json.readTree("[" + policies + "]"),
        json.readTree("[" + operatorPolicies + "]"),
        "/");
  }

  private static String limited(String overflow) {
    return """
    {"name":"a","pattern":".*","definition":{"max-length":200,"overflow":"%s"}}\
    """
        .formatted(overflow);
  }

  private static String policy(String name, String to, int priority, String setting, long value) {
    return """
    {"name":"%s","pattern":"^gleaner","apply-to":"%s","priority":%d,"definition":{"%s":%d}}\
    """
        .formatted(name, to, priority, setting, value);
  }
}
