package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.FullScreen;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobRetry;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.progress.JobScreen;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "top",
    description = {
      "Watch a Job's progress, running items and failures.",
      "With the keyboard, you can retry failed items, suspend or resume the Job, and change the number of its workers."
    },
    footer = "  gleaner top thumbs")
public final class TopCommand extends CommonOptions implements Runnable {
  private static final Duration EVERY = Duration.ofSeconds(1);

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "The Job's name. Default: the only Job running on this machine.")
  private @Nullable JobName job;

  /**
   * Whether the Job was applied from a manifest, so that changes must go through its coordinator.
   */
  private boolean applied;

  @Override
  public void run() {
    JobName name = job != null ? job : only();
    try {
      locator().reading().use(name, this::watch);
    } catch (JobLocator.ServersEndedException e) {
      if (applied) {
        throw e;
      }
      // A Job disappears only when an unnamed run has completed.
      context.say("job %s is complete.".formatted(name));
    }
  }

  private JobName only() {
    List<String> running = new JobList(context.env(), endpoints()).running();
    require(
        !running.isEmpty(),
        "No job runs on this machine: give its name, or look at gleaner status.");
    require(
        running.size() == 1,
        "Several jobs run on this machine: give the name of one of them: "
            + String.join(", ", running));
    return new JobName(running.get(0));
  }

  private void watch(JobServers servers) {
    applied = servers.haveApplied();
    boolean isOnScreen = Terminal.isStandardOutput();
    // The screen shows a standstill itself.
    try (AttachedOverview seen =
        new AttachedOverview(servers, "top", isOnScreen ? Notices.NONE : context)) {
      servers.requireRun(seen.session.summary());
      JobOverview last =
          isOnScreen
              ? onScreen(seen.reader(), new Keys(servers, seen.session, applied))
              : inLines(seen.reader());
      context.say(Verdict.sentence(last.job(), last.counts().done()));
    } catch (IOException e) {
      throw GleanerException.configuration("The terminal cannot be used: " + e.getMessage());
    }
  }

  /** Shows the Job in full-screen mode until it ends or the user quits. */
  private JobOverview onScreen(OverviewReader reader, Keys keys) throws IOException {
    try (FullScreen screen = FullScreen.open(context.lines())) {
      String said = "";
      while (true) {
        JobOverview picture = reader.look();
        if (picture.job().ended()) {
          return picture;
        }
        StopSignal next = new StopSignal(EVERY);
        char key = 0;
        while (key == 0 && !next.requested()) {
          String last = said.isEmpty() ? keys.help(picture) : said;
          Terminal.Window window = screen.window();
          screen.draw(JobScreen.lines(picture, window.columns(), window.rows(), last));
          key = screen.key(next);
        }
        if (key == 'q') {
          return picture;
        }
        if (key == 'l') {
          new LogScreen(screen, reader).show(picture);
        }
        said = key == 0 ? "" : keys.press(key, picture);
      }
    }
  }

  /** Shows the Job as plain lines, for a pipe or a file. */
  private JobOverview inLines(OverviewReader reader) {
    PrintStream out = context.lines();
    Progress progress = context.progress(out, false);
    StopSignal never = new StopSignal();
    while (true) {
      JobOverview picture = reader.look();
      JobSnapshot job = picture.job();
      progress.update(job, picture.counts());
      if (job.ended() || out.checkError() || !never.pause(EVERY)) {
        return picture;
      }
    }
  }

  /** Performs the actions that keys stand for. */
  private record Keys(JobServers servers, JobSession session, boolean applied) {
    String help(JobOverview picture) {
      return "q quit   "
          + suspensionKeys(picture.job())
          + "   l log"
          + (picture.job().failed() > 0 ? "   r retry failed" : "")
          + (applied ? "   + - workers" : "");
    }

    String press(char key, JobOverview picture) {
      if (key == 'r' && picture.job().failed() > 0) {
        return retry(picture.job());
      } else if (key == 's' || (key == 'f' && !picture.job().view().suspended())) {
        return toggleSuspension(picture.job(), key == 'f');
      } else if (applied && (key == '+' || key == '-')) {
        return scale(key == '+' ? 1 : -1);
      }
      return "";
    }

    /**
     * Retries the failed items. The Job's leader publishes them, or this process if there is none.
     */
    private String retry(JobSnapshot job) {
      if (job.submission().isPresent()
          || (job.ended() && JobParameters.takesMessages(job.spec()))) {
        return new JobRetry(servers, QueueType.QUORUM).retry(List.of());
      }
      if (!job.leader().isEmpty()) {
        session.retry();
        return "failed items are put back";
      }
      try (QueueAccess queue = servers.queue("top")) {
        RetryLoop retry = new RetryLoop(session.calls().retry().stopToken(), Notices.NONE);
        return new Republisher(session, queue, retry).retry(List.of());
      }
    }

    private static String suspensionKeys(JobSnapshot job) {
      if (job.view().suspended()) {
        return "s resume";
      }
      String other = job.view().draining() ? "f resume" : "f finish first";
      return "s suspend (interrupts %s)   %s".formatted(Texts.number(job.running()), other);
    }

    /**
     * Suspends or resumes the Job. With {@code finish}, running items end before it is suspended.
     */
    private String toggleSuspension(JobSnapshot job, boolean finish) {
      JobAttachment control = new JobAttachment(servers, session);
      String items = Texts.count(job.running(), "running item");
      if (job.view().suspended() || (finish && job.view().draining())) {
        control.resume();
        return "resumed";
      } else if (finish) {
        control.drain();
        return "suspending after " + items;
      }
      control.suspend();
      return "suspended: " + items + " will start again";
    }

    private String scale(int by) {
      try (ControlPlane control = servers.control()) {
        ObjectKey key = ControlPlane.key(servers.job());
        int now = control.object(key).spec().path("parallelism").asInt(1);
        int wanted = Math.max(0, now + by);
        control.editor().scale(key, wanted);
        return "%s workers are wanted".formatted(wanted);
      }
    }
  }
}
