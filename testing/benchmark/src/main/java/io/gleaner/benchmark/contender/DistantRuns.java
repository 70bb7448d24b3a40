package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** Short items and large files on an SSH host behind a line that delays all bytes. */
final class DistantRuns {
  private static final int SLOTS = 4;
  private static final double ITEM_SECONDS = 0.2;
  private static final double NANOS_PER_SECOND = 1e9;

  /** Prints the time, which leaves the start of the run out of the figures. */
  private static final String STAMP = "date +at=%s%N";

  private static final Pattern STAMPS = Pattern.compile("(?m)^at=([0-9]+)$");
  private static final String GLEANER = "\"$GLEANER_PROGRAM\" run --ssh \"ssh $far $2\" ";

  private final Site site;
  private final SshRuns ssh;

  DistantRuns(Site site) {
    this.site = site;
    this.ssh = new SshRuns(site);
  }

  List<Workload> idleSlots() {
    return List.of(
        idle("", "", ""),
        idle(
            ", each with a tiny input and output file",
            "--send-input {} --output out/{}",
            "; cat {} >{output}"));
  }

  private Workload idle(String description, String options, String more) {
    int rounds = site.size(40);
    int items = SLOTS * rounds;
    String line =
        "for n in $(seq %s); do echo $n | tee $n; done | %s -j %s %s -- ': {}; %s; sleep %s%s'"
            .formatted(items, GLEANER, SLOTS, options, STAMP, ITEM_SECONDS, more);
    return Workload.of(
        items,
        "items of %s s on %s slots%s".formatted(ITEM_SECONDS, SLOTS, description),
        site.gleaners(
            ssh.noHosts(),
            each -> {
              double[] starts = stamps(each, line, items);
              return seconds((starts[items - 1] - starts[SLOTS - 1]) / (rounds - 1) - ITEM_SECONDS);
            }));
  }

  List<Workload> transfers() {
    int megabytes = site.size(100);
    String bytes = megabytes + "000000";
    String files = "echo >tiny; head -c %s /dev/urandom >large; ".formatted(bytes);
    String remote = "gleaner-bench-" + UUID.randomUUID();
    String around =
        files + "ssh $2 mkdir %1$s; trap \"ssh $2 rm -r %1$s\" EXIT; ".formatted(remote);
    String each = STAMP + "; for file in tiny large; do scp -q $far ";
    String done = "; " + STAMP + "; done";
    return List.of(
        transfer(
            megabytes,
            "MB of `--send-input`",
            files
                + GLEANER
                + "-j 1 --send-input {} -- '%s; cksum {}' ::: tiny large >printed; cat printed; grep -qx \"$(cksum large)\" printed"
                    .formatted(STAMP),
            around + each + "$file $2:" + remote + done),
        transfer(
            megabytes,
            "MB of `--output`",
            GLEANER
                + "-j 1 --output out/{} -- 'head -c {} /dev/urandom >{output}; %1$s' ::: %2$s 1; [ $(wc -c <out/%2$s) = %2$s ]"
                    .formatted(STAMP, bytes),
            around
                + "scp -q tiny large $2:%1$s; %2$s $2:%1$s/$file copy".formatted(remote, each)
                + done));
  }

  private Workload transfer(int megabytes, String description, String gleaner, String scp) {
    return Workload.of(
        megabytes,
        description,
        site.gleaners(
            ssh.noHosts(),
            each -> {
              double[] at = stamps(each, gleaner, 2);
              return seconds(at[1] - at[0]);
            }),
        new Contender(
            "`scp`",
            ssh.noHosts(),
            () -> {
              double[] at = stamps(site.current(), scp, 3);
              return seconds((at[2] - at[1]) - (at[1] - at[0]));
            }));
  }

  /**
   * Runs a line in a new folder, and returns the times that it has printed, in seconds and in
   * order. In the line, $far holds the options that send ssh through the delay.
   */
  private double[] stamps(Checkout checkout, String line, int expected)
      throws IOException, InterruptedException {
    ssh.installOnce(checkout);
    String script =
        """
        set -e
        rm -rf distant; mkdir distant; cd distant
        cat >proxy <<END
        #!/bin/sh
        exec '%s' %s 0 $(ssh -G "$2" | sed -n 's/^hostname //p; s/^port //p' | xargs)
        END
        chmod +x proxy
        far="-o ProxyCommand=$PWD/proxy"
        %s
        """
            .formatted(site.rig("line"), Measure.ROUND_TRIP_MILLIS / 2, line);
    try (Running running = site.start(checkout, script, Script.NO_INPUT)) {
      running.await();
      double[] times =
          STAMPS
              .matcher(running.output())
              .results()
              .mapToDouble(stamp -> Long.parseLong(stamp.group(1)) / NANOS_PER_SECOND)
              .sorted()
              .toArray();
      if (times.length != expected) {
        throw running.failed("its results are wrong");
      }
      return times;
    }
  }

  private static Timing seconds(double value) {
    return new Timing(value, /* stopped= */ false);
  }
}
