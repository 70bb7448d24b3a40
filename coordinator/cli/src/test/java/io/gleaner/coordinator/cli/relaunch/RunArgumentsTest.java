package io.gleaner.coordinator.cli.relaunch;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunArgumentsTest {
  @Test
  void serversAndTheWayOfStartingAreLeftOutOfTheOptionsButNotOutOfTheCommand() {
    RunArguments arguments =
        of("--detach --broker amqp://u:p@h --ledger=redis://:p@h -p 2 -- cmd --detach --broker", 3);

    assertThat(text(arguments)).isEqualTo("-p 2 -- cmd --detach --broker");
    assertThat(arguments.hasSecretOption()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "--on-end-url https://u:p@hooks.example/done cmd,true",
    "--on-end-url=https://hooks.example/done?token=1 cmd,true",
    "--on-end-url https://hooks.example/done cmd,false",
    "-p 2 https://example.org/?page={},false"
  })
  void aUrlThatMayHoldAPasswordIsNoticedAmongTheOptions(String line, boolean secret) {
    assertThat(of(line, 1).hasSecretOption()).isEqualTo(secret);
  }

  @ParameterizedTest
  @CsvSource({
    "-a fifo cat fifo,2,-a - cat fifo",
    "--results=fifo --items=fifo cat,1,--results=fifo --items=- cat",
    "-0afifo cat,1,-0a- cat",
    "cat fifo :::: fifo,4,cat fifo :::: -"
  })
  void aPipeIsReplacedByStandardInput(String line, int commandWords, String expected) {
    assertThat(text(of(line, commandWords).readingStandardInputFor("fifo"))).isEqualTo(expected);
  }

  private static RunArguments of(String line, int commandWords) {
    return RunArguments.of(List.of(line.split(" ", -1)), commandWords);
  }

  private static String text(RunArguments arguments) {
    return arguments.words().stream().map(Bytes::text).collect(Collectors.joining(" "));
  }
}
