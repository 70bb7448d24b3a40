package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.story.QueueStoryContract;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Plays the story from a queue with the components job and nightly. */
@Tag("kubernetes")
class QueueStoriesE2E {
  private static final List<Installation> installed = new ArrayList<>();

  // Only root could delete the servers' volumes.
  @BeforeAll
  static void install(@TempDir(cleanup = CleanupMode.NEVER) Path shared) throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    installed.add(new Installation(shared));
    site().install();
    site().cluster().kubectl("rollout", "status", "statefulset/gleaner-rabbitmq", "--timeout=5m");
  }

  @AfterAll
  static void remove() {
    installed.forEach(Installation::close);
  }

  private static Installation site() {
    return installed.get(0);
  }

  @Nested
  class JobStory extends OverlayStory {
    JobStory() {
      super("job", "");
    }
  }

  @Nested
  class NightlyStory extends OverlayStory {
    NightlyStory() {
      super("nightly", "--refresh");
    }
  }

  abstract static class OverlayStory extends QueueStoryContract {
    private static final Pattern FORWARDED = Pattern.compile("Forwarding from (\\S+) ");

    private final List<Process> forwards = new ArrayList<>();
    private final String component;
    private final String job;
    private final String repeatOption;

    OverlayStory(String component, String repeatOption) {
      this.component = component;
      this.job = "queue-" + component;
      this.repeatOption = repeatOption;
    }

    @AfterEach
    void stopForwarding() {
      forwards.forEach(Process::destroy);
    }

    /** Forwards a new port for each connection, because kubectl may exit when one is closed. */
    @Override
    protected String producerUri() throws IOException {
      ClusterNamespace cluster = site().cluster();
      Path printed = Files.createTempFile(project(), "forward", ".txt");
      List<String> command =
          List.of(
              "kubectl",
              "--namespace=" + cluster.namespace(),
              "port-forward",
              "--address=127.0.0.1",
              "service/gleaner-rabbitmq",
              ":5672");
      forwards.add(
          new ProcessBuilder(cluster.asUser(command))
              .redirectErrorStream(true)
              .redirectOutput(printed.toFile())
              .start());
      Matcher address =
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> FORWARDED.matcher(Files.readString(printed)), Matcher::find);
      String template = "go-template={{index .data \"producer-uri\" | base64decode}}";
      return cluster
          .kubectl("get", "secret", "gleaner-rabbitmq", "-o", template)
          .replace("gleaner-rabbitmq:5672", address.group(1));
    }

    @Override
    protected Outcome start(Choice choice, String fillOptions) throws IOException {
      String overlay =
          site()
              .write(
                  component,
                  job,
                  site().workerImage(),
                  Map.of(
                      "main.sh", Files.readString(project().resolve("main.sh")),
                      "helper.sh", Files.readString(project().resolve("helper.sh"))),
                  "COMMAND=" + command("/job"),
                  "PARALLELISM=1",
                  Installation.NEVER,
                  "FILL_OPTIONS=" + fillOptions + " " + repeatOption,
                  "WORKER_OPTIONS=" + WORKER_OPTIONS);
      Path fetched = project().resolve("fetched");
      Programs.Ended ended = site().runJob(choice.option(), overlay, fetched);
      assertThat(fetched.resolve(job + ".messages.jsonl")).doesNotExist();
      String printed = String.join("\n", Installation.outputs(fetched));
      // The image is named by a tag, so a night without workers rightly says that it is unchecked.
      String messages = ended.errors().replaceFirst(".*cannot tell whether the image .*", "");
      return new Outcome(ended.code(), printed, messages, fetched);
    }

    @Override
    protected void removeCoordinator() {
      List<String> pods = site().running(job, "coordinator");
      assertThat(pods).hasSize(1);
      site().cluster().kubectl("delete", "pod", pods.get(0), "--timeout=3m");
    }

    @Override
    protected boolean replacesCoordinator() {
      return true;
    }

    @Override
    protected boolean hasSeparateWorkers() {
      return component.equals("job");
    }
  }
}
