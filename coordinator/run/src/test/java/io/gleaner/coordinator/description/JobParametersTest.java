package io.gleaner.coordinator.description;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.item.Bytes;
import io.gleaner.options.HandlerSettings;
import io.gleaner.options.OutputSettings;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The texts themselves: ledgers hold those that were written before. */
@NullMarked
class JobParametersTest {
  private static final List<Bytes> COMMAND =
      List.of(Bytes.utf8("convert"), Bytes.utf8("{} \"é\""), Bytes.wrap(new byte[] {'a', -1}));

  @Test
  void a_command_is_told_word_by_word_and_in_base64_where_it_is_no_text() {
    assertThat(text(null, null))
        .isEqualTo(
            "{\"items\":\"jsonl\",\"command\":[\"convert\",\"{} \\\"é\\\"\",\"base64:Yf8=\"],"
                + "\"stdin\":false}");
    assertThat(text(null, "stream")).endsWith("],\"stdin\":false,\"handler\":\"stream\"}");
    assertThat(text(true, null, null)).endsWith("],\"stdin\":false,\"columns\":true}");
    assertThat(text(false, null, null, new OutputSettings("{.}.jpg", "{}", false, false)))
        .endsWith("],\"stdin\":false,\"output\":\"{.}.jpg\"}");
  }

  @Test
  void a_java_handler_is_told_by_its_name() {
    assertThat(text("a.jar", null)).isEqualTo("{\"items\":\"jsonl\",\"handler\":\"\"}");
    assertThat(text("a.jar", "Thumbs")).isEqualTo("{\"items\":\"jsonl\",\"handler\":\"Thumbs\"}");
  }

  @Test
  void without_workers_only_the_items_are_told() {
    assertThat(JobParameters.text(ItemFormat.LINES)).isEqualTo("{\"items\":\"lines\"}");
  }

  private static String text(@Nullable String classpath, @Nullable String handler) {
    return text(false, classpath, handler);
  }

  private static String text(
      boolean columns, @Nullable String classpath, @Nullable String handler) {
    return text(columns, classpath, handler, null);
  }

  private static String text(
      boolean columns,
      @Nullable String classpath,
      @Nullable String handler,
      @Nullable OutputSettings output) {
    HandlerSettings settings =
        new HandlerSettings(
            1, false, columns, null, Duration.ZERO, Duration.ZERO, 1, classpath, handler, output);
    return JobParameters.text(ItemFormat.JSONL, settings, COMMAND);
  }
}
