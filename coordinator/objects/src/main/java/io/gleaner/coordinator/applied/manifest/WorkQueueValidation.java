package io.gleaner.coordinator.applied.manifest;

import static io.gleaner.coordinator.applied.manifest.WorkQueueSpec.bytes;
import static io.gleaner.coordinator.applied.manifest.WorkQueueSpec.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.applied.objects.RetryRequest;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.retry.FailureRule;
import io.gleaner.settings.Naming;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** Validates a WorkQueueJob, by the rules of a batch/v1 Job and those of {@code gleaner run}. */
record WorkQueueValidation(ManifestField object, ObjectNode spec) {

  private static final List<String> FORMATS = List.of("lines", "nul", "jsonl", "csv");

  static void check(ManifestField object, String name) {
    ObjectNode json = (ObjectNode) object.get("spec").json();
    WorkQueueValidation check = new WorkQueueValidation(object, json);
    // The name is also used for a queue and a folder.
    read(object.get("metadata").get("name"), () -> name.isEmpty() ? name : new JobName(name));
    ManifestReader.jobErrors(object, name, "spec", WorkQueueSpec.job(json));
    LocalPodValidation.ofTemplate(
        object.get("spec").get("template"), !check.spec.path("handler").has("classpath"));
    check.items();
    check.description();
    check.handler();
    check.exitRules();
    check.end();
    check.retryRequest();
  }

  /** Runs a parser, and records its error as a problem of the field. */
  private static void read(ManifestField field, Supplier<Object> reading) {
    try {
      var _ = reading.get();
    } catch (GleanerException | IllegalArgumentException e) {
      field.problem(String.valueOf(e.getMessage()));
    }
  }

  private void wrong(String field, String sentence) {
    object.problem("spec." + field, sentence);
  }

  private void must(boolean holds, String field, String sentence) {
    if (!holds) {
      wrong(field, sentence);
    }
  }

  private void items() {
    JsonNode items = spec.path("items");
    must(items.has("file") != items.has("list"), "items", "needs either a file or a list.");
    String file = items.path("file").textValue();
    must(file == null || !file.isEmpty(), "items.file", "must not be empty.");
    must(
        file == null || !file.equals("-"),
        "items.file",
        "cannot be standard input, because the coordinator reads the items later.");
    String format = items.path("format").textValue();
    if (format != null && !FORMATS.contains(format)) {
      wrong("items.format", "must be lines, nul, jsonl or csv, not %s.".formatted(format));
    }
    must(
        format == null || !items.has("list"),
        "items.format",
        "applies only to a file; each entry of a list is one item.");
    must(
        !items.has("raw") || !items.has("list"),
        "items.raw",
        "turns off the cleaning of a file; the entries of a list are never cleaned.");
    long most = bytes(spec.path("maxItemBytes"), SizeLimits.DEFAULT);
    SizeLimits.checkItemLimit(most).ifPresent(why -> wrong("maxItemBytes", why));
    List<String> list = texts(items.path("list"));
    for (int i = 0; i < list.size(); i++) {
      int bytes = list.get(i).getBytes(StandardCharsets.UTF_8).length;
      must(
          bytes <= most,
          "items.list[" + i + "]",
          "has %s bytes, more than maxItemBytes, %s.".formatted(bytes, most));
    }
  }

  /** Checks the two fields that together stand for {@code --handler}. */
  private void handler() {
    JsonNode handler = spec.path("handler");
    boolean java = handler.has("classpath");
    must(
        java || !handler.has("name"),
        "handler.name",
        "names a Java handler: give its classpath too.");
    must(
        !java || !handler.path("stream").asBoolean(),
        "handler.stream",
        "is about commands; a Java handler is given one item after the other anyway.");
  }

  /** Checks the settings. The format and each exit rule are checked separately. */
  private void description() {
    ObjectNode withoutRules = spec.deepCopy().without("onExit");
    WorkQueueSpec.describe(withoutRules, ItemFormat.LINES, null).check(Naming.FIELD, this::wrong);
  }

  private void exitRules() {
    for (ManifestField rule : object.get("spec").get("onExit").parts()) {
      read(rule, () -> FailureRule.parse(SettingFields.rule(rule.json())));
    }
  }

  private void retryRequest() {
    ManifestField request = object.get("metadata").get("annotations").get(RetryRequest.ANNOTATION);
    if (request.isSet()) {
      read(request, () -> RetryRequest.parse(request.text()));
    }
  }

  private void end() {
    must(
        !spec.has("onEnd") || !spec.has("onEndUrl"),
        "onEnd",
        "cannot be combined with onEndUrl: give one of them.");
    if (spec.has("onEndUrl")) {
      read(
          object.get("spec").get("onEndUrl"),
          () -> EndListener.url(URI.create(spec.get("onEndUrl").asText())));
    }
  }
}
