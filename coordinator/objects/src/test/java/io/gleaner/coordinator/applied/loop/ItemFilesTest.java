package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the item file of a WorkQueueJob is read. */
@NullMarked
class ItemFilesTest {
  private static final JobName NAME = new JobName("q");

  @TempDir private Path folder;
  private final List<String> said = new ArrayList<>();

  @Test
  void aFileFromWindowsIsCleanedWithOneNotice() throws IOException {
    assertThat(keep(spec("\uFEFFa\r\nb\r\n\r\n", "", "{}"))).containsExactly("a", "b");
    assertThat(said).singleElement().asString().contains("spec.items.raw: true");
  }

  @Test
  void aRawFileKeepsEveryByte() throws IOException {
    assertThat(keep(spec("a\r\n\n", ", \"raw\": true", "{}"))).containsExactly("a\r", "");
    assertThat(said).isEmpty();
  }

  @Test
  void theCommandIdentifiesTheHeaderBelowATitle() throws IOException {
    assertThat(keep(spec("Trees\nname,rate\nelm,1\n", ", \"format\": \"csv\"", "{name}")))
        .containsExactly("{\"name\":\"elm\",\"rate\":\"1\"}");
  }

  @Test
  void workersAreToldOfAKeyThatTheFirstLineLacks() throws IOException {
    WorkQueueSpec spec = spec("{\"a\":1}\n{\"b\":2}\n", ", \"format\": \"jsonl\"", "{b}");
    assertThat(keep(spec)).hasSize(2);
    assertThat(kept().handler(NAME, "u", spec).workerOptions()).contains("--known-key=b");
  }

  @Test
  void applyingToAClusterAgainFollowsTheRuleOfTheStoredJob() throws IOException {
    WorkQueueSpec spec = spec("a\r\n", "", "{}");
    LedgerSpec withoutRule = spec.description().ledgerSpec(InputRule.RAW);
    WorkQueueSpec old = spec.continuing(Optional.of(withoutRule));
    assertThat(old.ledger()).isEqualTo(withoutRule);
    assertThat(read(old)).containsExactly("a\r");

    LedgerSpec cleaned = spec.continuing(Optional.empty()).ledger();
    WorkQueueSpec again = spec("a\r\n", ", \"raw\": true", "{}").continuing(Optional.of(cleaned));
    assertThat(again.ledger()).isEqualTo(cleaned);
    assertThat(read(again)).containsExactly("a");
  }

  @Test
  void aMisspeltColumnInAWrittenFileIsRefusedForAFileAndForAList() throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "name\nx\n");
    for (String items :
        List.of(
            "{\"file\": \"%s\", \"format\": \"csv\"}".formatted(file),
            "{\"list\": [\"{\\\"name\\\": 1}\"]}")) {
      String manifest =
          Town.queueManifest("\"items\": %s, \"handler\": {\"columns\": true}, ".formatted(items))
              .replace("\"true\"", "\"sh\", \"-c\", \"echo >{nmae}\"");
      WorkQueueSpec spec = WorkQueueSpec.read((ObjectNode) Json.of(manifest).path("spec"), true);

      assertThatThrownBy(() -> keep(spec)).hasMessageContaining("Did you mean {name}?");
    }
  }

  @Test
  void aCommandThatNamesAFieldGetsColumnsWithoutAskingForThem() throws IOException {
    WorkQueueSpec spec = spec("{\"order\":1}\n", "", "{order}");
    kept().keep(NAME, "u", spec);

    assertThat(kept().handler(NAME, "u", spec).columns()).isTrue();
  }

  private WorkQueueSpec spec(String content, String fields, String argument) throws IOException {
    Path file = Files.writeString(folder.resolve("items"), content);
    String items =
        "\"items\": {\"file\": \"%s\"%s}, \"handler\": {\"columns\": %s}, "
            .formatted(file, fields, fields.contains("jsonl"));
    String manifest =
        Town.queueManifest(items).replace("\"true\"", "\"echo\", \"" + argument + "\"");
    return WorkQueueSpec.read((ObjectNode) Json.of(manifest).path("spec"), true);
  }

  private AppliedItems kept() {
    return new AppliedItems(folder.resolve("kept"), Notices.to(said::add));
  }

  private List<String> keep(WorkQueueSpec spec) {
    kept().keep(NAME, "u", spec);
    return texts(kept().open(NAME, "u", spec));
  }

  private List<String> read(WorkQueueSpec spec) {
    return texts(FileItemSource.open(folder.resolve("items"), spec.items().cut()));
  }

  private static List<String> texts(ItemSource source) {
    List<String> texts = new ArrayList<>();
    try (source;
        ItemCursor items = source.items()) {
      for (WorkItem item = items.next(); item != null; item = items.next()) {
        texts.add(item.body().text());
      }
    }
    return texts;
  }
}
