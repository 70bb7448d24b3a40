package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.Specs;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests WorkQueueJobs on their own threads, with an in-memory ledger and queue. */
@NullMarked
@Timeout(120)
class WorkQueueSchedulerTest {
  private static final JobName NAME = new JobName("q");
  private static final ObjectKey QUEUE = new ObjectKey(Kind.WORK_QUEUE_JOB, "q");
  private static final String UID = "uid of q";

  @TempDir private Path folder;
  private final Town town = new Town();

  @BeforeEach
  void start() {
    town.folder = folder.resolve("kept");
    town.replaceBy(new CrashingStores(Integer.MAX_VALUE, false));
  }

  @AfterEach
  void stop() {
    town.stepDown();
  }

  @Test
  void itsItemsAreFilledAndTheLedgerDoesAsIsWished() {
    apply("\"activeDeadlineSeconds\": 60, ");
    until(() -> town.running().size() == 3 && town.ledger.state().total == 2);
    assertThat(town.queue.size()).isEqualTo(2);
    assertThat(town.ledger.state().uid).isEqualTo(UID);

    change(object -> town.spec(object, "suspend", "true"));
    until(() -> summary().view().suspended() && town.runner.stopped.size() == 3);
    town.workers().forEach(worker -> town.runner.end(worker, 75));
    until(() -> is(ConditionType.SUSPENDED) && town.workers().isEmpty());
    change(object -> town.spec(object, "suspend", "false"));
    until(() -> !summary().view().suspended() && town.running().size() == 3);

    town.now = town.now.plusSeconds(60);
    until(() -> summary().view().reason().equals("DeadlineExceeded"));
    town.workers().forEach(worker -> town.runner.end(worker, 3));
    until(() -> is(ConditionType.FAILED));
    assertThat(new JobFiles(kept().folderOf(NAME, UID), UID).results()).exists();
  }

  @Test
  void aJobThatIsSuspendedFromTheStartTakesNothing() {
    apply("\"suspend\": true, ");

    until(() -> is(ConditionType.SUSPENDED));
    assertThat(town.ledger.connect().summary()).isEmpty();
    assertThat(town.workers()).isEmpty();
  }

  @Test
  void itemsOfAFileAreThoseOfTheTimeOfApplying() throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "2\n3\n5\n");
    String spec = "\"items\": {\"file\": \"%s\"}, ".formatted(file);
    kept().keep(NAME, UID, WorkQueueJob.of(object(spec)).spec());
    Files.delete(file);
    apply(spec);

    until(() -> town.ledger.state().total == 3);
  }

  @Test
  void itemsAreSortedByTheFilesOfTheTimeOfApplying() throws IOException {
    Path file = Files.writeString(folder.resolve("video"), "frames");
    String spec = "\"largestFirst\": \"{}\", \"items\": {\"list\": [\"%s\"]}, ".formatted(file);
    kept().keep(NAME, UID, WorkQueueJob.of(object(spec)).spec());
    Files.delete(file);
    assertThatThrownBy(() -> kept().keep(NAME, "later", WorkQueueJob.of(object(spec)).spec()))
        .hasMessageContaining("Cannot sort item 1");
    apply(spec);

    until(() -> town.ledger.state().total == 1);
    until(() -> town.ledger.state().estimate == 0);
  }

  @Test
  void aFileThatIsWrongKeepsNothing() {
    WorkQueueJob job =
        WorkQueueJob.of(
            object("\"items\": {\"file\": \"%s\"}, ".formatted(folder.resolve("missing"))));

    assertThatThrownBy(() -> kept().keep(NAME, UID, job.spec()))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("missing");
    assertThat(kept().folderOf(NAME, UID).path()).doesNotExist();
  }

  @Test
  void aCommandThatNamesNoColumnOfItsTableIsRefused() throws IOException {
    Path table = Files.writeString(folder.resolve("t.csv"), "a,b\n1,2\n");
    String items = "\"items\": {\"file\": \"%s\", \"format\": \"csv\"}, ".formatted(table);
    String manifest = Town.queueManifest(items).replace("\"true\"", "\"echo\", \"{c}\"");
    StoredObject wrong = StoredObject.created(QUEUE, UID, town.now, Json.of(manifest), null);
    assertThatThrownBy(() -> kept().keep(NAME, UID, WorkQueueJob.of(wrong).spec()))
        .hasMessageStartingWith("There is no column {c}. The items have a, b.");
  }

  @Test
  void itemsThatAreNotHereAreToldAndHoldUpNoOtherJob() {
    apply("\"items\": {\"file\": \"/no/such/file\"}, ");
    town.job("pi", "");

    until(() -> stored().status().toString().contains("\"trouble\""));

    assertThat(stored().status().toString())
        .contains("The items of q are not in", "XDG_STATE_HOME");
    assertThat(town.running()).extracting(w -> w.owner().key().name()).containsExactly("pi");
    assertThat(town.said).hasSize(1);
  }

  @Test
  void anotherJobOfTheNameIsNotTouched() {
    town.ledger
        .connect()
        .send(new LedgerRequest.Open("somebody's", Specs.of("other")))
        .toCompletableFuture()
        .join();
    apply("");

    until(() -> stored().status().toString().contains("A job named q already exists"));

    delete(Deletion.Policy.BACKGROUND);
    until(() -> town.store.get(QUEUE).isEmpty());
    assertThat(town.ledger.state().uid).isEqualTo("somebody's");
  }

  @ParameterizedTest
  @EnumSource(
      value = Deletion.Policy.class,
      names = {"BACKGROUND", "FOREGROUND"})
  void aDeletedJobGoesWithItsWorkersAndAllThatItHas(Deletion.Policy policy) {
    apply("");
    until(() -> town.running().size() == 3 && town.queue.size() == 2);

    delete(policy);
    until(() -> town.runner.stopped.size() == 3);
    assertThat(town.ledger.connect().summary()).as("workers first").isPresent();
    town.workers().forEach(worker -> town.runner.end(worker, 75));

    until(() -> town.store.get(QUEUE).isEmpty());
    assertThat(town.workers()).isEmpty();
    assertThat(town.ledger.connect().summary()).isEmpty();
    assertThat(town.queue.size()).isZero();
    assertThat(kept().folderOf(NAME, UID).path()).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"/metadata/annotations,gleaner.io/retry,all of them", "/spec,lease,long"})
  void aJobThatCannotBeReadCanBeDeleted(String where, String field, String value) {
    ObjectNode manifest = Json.of(Town.queueManifest(""));
    manifest.withObject(where).put(field, value);
    town.create(QUEUE, manifest.toString());
    until(() -> String.join("", town.said).contains(value));

    delete(Deletion.Policy.BACKGROUND);

    until(() -> town.store.get(QUEUE).isEmpty());
  }

  @Test
  void anOrphanedJobsItemsStay() {
    apply("");
    until(() -> town.running().size() == 3 && town.queue.size() == 2);

    delete(Deletion.Policy.ORPHAN);

    until(() -> town.store.get(QUEUE).isEmpty());
    assertThat(town.ledger.connect().summary()).isPresent();
    assertThat(town.running()).hasSize(3);
  }

  @Test
  void itGoesWhenItsTimeIsOver() {
    apply("\"ttlSecondsAfterFinished\": 100, \"backoffLimit\": 0, ");
    until(() -> town.running().size() == 3);
    town.running().forEach(worker -> town.runner.end(worker, 1));
    until(() -> is(ConditionType.FAILED));

    town.now = town.now.plusSeconds(100);

    until(() -> town.store.get(QUEUE).isEmpty());
    assertThat(town.ledger.connect().summary()).isEmpty();
  }

  @Test
  void itsEndIsToldBeforeItsStatusSaysIt() throws IOException {
    Path event = folder.resolve("event");
    end("cat >" + event);
    until(() -> is(ConditionType.FAILED));
    assertThat(Files.readString(event)).contains("\"uid\":\"" + UID, "BackoffLimitExceeded");
  }

  @Test
  void aJobWhoseEndNobodyTakesCanBeDeleted() {
    end("exit 7");
    until(() -> String.join("", town.said).contains("the on-end command exited with 7"));
    assertThat(is(ConditionType.FAILED)).isFalse();
    delete(Deletion.Policy.BACKGROUND);
    until(() -> town.store.get(QUEUE).isEmpty());
  }

  private void end(String told) {
    apply("\"onEnd\": \"%s\", \"backoffLimit\": 0, ".formatted(told));
    until(() -> town.running().size() == 3);
    town.running().forEach(worker -> town.runner.end(worker, 1));
  }

  @Test
  void theNextCoordinatorGoesOnWithItsWorkersAndItems() {
    apply("");
    until(() -> town.running().size() == 3 && town.ledger.state().total == 2);
    List<WorkerRecord> workers = town.running();

    town.stepDown();
    town.replaceBy(new CrashingStores(Integer.MAX_VALUE, false));
    change(object -> town.spec(object, "parallelism", "4"));
    until(() -> town.running().size() == 4);

    assertThat(town.running()).containsAll(workers);
    assertThat(town.queue.size()).as("nothing is published twice").isEqualTo(2);
  }

  @Test
  void aStandbyThatLacksResultsCompletesTheJobAndCountsThemInItsStatus() {
    apply("");
    until(() -> town.running().size() == 3 && town.ledger.state().total == 2);
    MemoryLedger worker = town.ledger.connect();
    send(worker, new LedgerRequest.Open(UID, summary().spec()));
    commit(worker, 0);
    until(() -> summary().resultsFrom() == 1);

    town.stepDown();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> summary().leader().isEmpty());
    kept().drop(UID);
    town.replaceBy(new CrashingStores(Integer.MAX_VALUE, false));
    commit(worker, 1);
    town.running().forEach(running -> town.runner.end(running, 0));
    until(() -> is(ConditionType.COMPLETE));

    assertThat(stored().status().at("/items/missingResults").asInt()).isOne();
    assertThat(String.join("\n", town.said)).contains("missing here: item 1.");
  }

  @Test
  void aStandbyOnAnotherMachineReplacesTheWorkersThatItCannotSeeAndCompletesTheJob() {
    apply("");
    until(() -> town.running().size() == 3 && town.ledger.state().total == 2);
    List<String> first = town.running().stream().map(WorkerRecord::uid).toList();
    town.stepDown();
    town.node = "another machine";
    town.replaceBy(new CrashingStores(Integer.MAX_VALUE, false));

    town.now = town.now.plusSeconds(31);
    until(() ->
        town.running().size() == 3
            && town.running().stream().noneMatch(it -> first.contains(it.uid())));
    MemoryLedger worker = town.ledger.connect();
    send(worker, new LedgerRequest.Open(UID, summary().spec()));
    commit(worker, 0);
    commit(worker, 1);
    town.running().forEach(running -> town.runner.end(running, 0));

    until(() -> is(ConditionType.COMPLETE));
    assertThat(stored().status().path("failed").asInt()).isZero();
  }

  private static void commit(MemoryLedger worker, int index) {
    LedgerReply.Exchanged claimed =
        (LedgerReply.Exchanged)
            send(worker, new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(index))));
    Grant grant = new Grant(index, ((ClaimOutcome.Granted) claimed.claims().get(0)).token());
    AttemptOutcome done =
        new AttemptOutcome(
            AttemptOutcome.Kind.DONE,
            0,
            Bytes.utf8("out"),
            "",
            "",
            1,
            1,
            List.of(),
            OutputFile.NONE);
    send(
        worker,
        new LedgerRequest.Exchange(
            "w", List.of(new Commit(grant, 1, Bytes.EMPTY, done, 0)), List.of()));
  }

  private static LedgerReply send(MemoryLedger worker, LedgerRequest request) {
    return worker.send(request).toCompletableFuture().join();
  }

  @Test
  void moreThanSoManyWaitForTheirTurn() {
    WorkQueueScheduler jobs = new WorkQueueScheduler(town.setting(null), () -> town.now, 0);
    town.create(QUEUE, Town.queueManifest(""));

    jobs.attend(town.stores(), stored(), false);

    assertThat(stored().status().toString())
        .contains("\"trouble\":\"It waits: 0 Jobs run already.\"");
  }

  @Test
  void aWorkerIsGivenItsIdAndItsServersAndEndsWithServersOfTheCoordinator() {
    Instant since = Instant.parse("2026-03-01T10:00:00Z");
    WorkQueueContext setting = town.setting(since);

    WorkQueueJob job = WorkQueueJob.of(object(""));
    Program program = setting.worker(job, job.container(), "q-x");

    assertThat(program.tied()).isTrue();
    assertThat(program.command())
        .startsWith("gleaner", "worker", "--job", "q", "--uid", UID, "--id", "q-x")
        .contains("--launched", "--drain=20000ms")
        .noneMatch(word -> word.contains("secret"));
    assertThat(program.env()).containsEntry("GLEANER_LEDGER", "redis://:secret@localhost:2");
    assertThat(setting.isCutOff(since.minusMillis(1))).isTrue();
    assertThat(setting.isCutOff(since)).isFalse();
  }

  private void apply(String spec) {
    town.create(QUEUE, Town.queueManifest(spec));
  }

  private StoredObject object(String spec) {
    return StoredObject.created(QUEUE, UID, town.now, Json.of(Town.queueManifest(spec)), null);
  }

  private void delete(Deletion.Policy policy) {
    change(object -> object.deleting(policy, town.now));
  }

  /** Changes the Job, and tries again if the coordinator has changed its status concurrently. */
  private void change(UnaryOperator<StoredObject> change) {
    until(() -> town.store.replace(change.apply(stored())).isPresent());
  }

  private void until(BooleanSupplier condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          town.tick();
          return condition.getAsBoolean();
        });
  }

  private AppliedItems kept() {
    return new AppliedItems(town.folder);
  }

  private StoredObject stored() {
    return town.store.get(QUEUE).orElseThrow();
  }

  private JobSnapshot summary() {
    return town.ledger.connect().summary().orElseThrow();
  }

  private boolean is(ConditionType type) {
    return town.status(QUEUE).is(type);
  }
}
