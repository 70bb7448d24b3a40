package io.gleaner.coordinator.job.policy;

import static io.gleaner.settings.HandlerSettings.DEFAULT;
import static io.gleaner.settings.JobSettings.CLASSPATH;
import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.ITEM_USE;
import static io.gleaner.settings.JobSettings.OUTPUT;
import static io.gleaner.settings.JobSettings.QUOTE;
import static io.gleaner.settings.JobSettings.REPLACE;
import static io.gleaner.settings.JobSettings.SHELL;
import static io.gleaner.settings.JobSettings.WHEN_NEWER;
import static io.gleaner.settings.JobSettings.WORKDIR;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.settings.HandlerSettings;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The texts themselves: ledgers hold those that were written before. */
@NullMarked
class JobParametersTest {
  private static final List<Bytes> COMMAND =
      List.of(Bytes.utf8("convert"), Bytes.utf8("{} \"é\""), Bytes.wrap(new byte[] {'a', -1}));

  @Test
  void a_command_is_told_word_by_word_and_in_base64_where_it_is_no_text() {
    assertThat(text(DEFAULT))
        .isEqualTo(
            "{\"items\":\"jsonl\",\"command\":[\"convert\",\"{} \\\"é\\\"\",\"base64:Yf8=\"],"
                + "\"stdin\":false}");
    assertThat(text(DEFAULT.with(HANDLER, "stream")))
        .endsWith("],\"stdin\":false,\"handler\":\"stream\"}");
    assertThat(text(DEFAULT.with(COLUMNS, true))).endsWith("],\"stdin\":false,\"columns\":true}");
    assertThat(text(DEFAULT.with(OUTPUT, "{.}.jpg").with(WHEN_NEWER, List.of("{}"))))
        .endsWith("],\"stdin\":false,\"output\":\"{.}.jpg\"}");
  }

  @Test
  void the_style_lists_its_options_in_the_order_of_earlier_releases() {
    HandlerSettings style =
        DEFAULT
            .with(ITEM_USE, ItemUse.OMITTED)
            .with(WORKDIR, "w")
            .with(REPLACE, "@")
            .with(QUOTE, true)
            .with(SHELL, true);
    assertThat(text(style))
        .endsWith("\"style\":\"--shell --quote --replace=@ --workdir=w --item-use=OMITTED\"}");
  }

  @Test
  void a_java_handler_is_told_by_its_name() {
    HandlerSettings jar = DEFAULT.with(CLASSPATH, "a.jar");
    assertThat(text(jar)).isEqualTo("{\"items\":\"jsonl\",\"handler\":\"\"}");
    assertThat(text(jar.with(HANDLER, "Thumbs")))
        .isEqualTo("{\"items\":\"jsonl\",\"handler\":\"Thumbs\"}");
  }

  @Test
  void without_workers_only_the_items_are_told() {
    assertThat(JobParameters.text(ItemFormat.LINES)).isEqualTo("{\"items\":\"lines\"}");
  }

  private static String text(HandlerSettings settings) {
    return JobParameters.text(ItemFormat.JSONL, settings, COMMAND);
  }
}
