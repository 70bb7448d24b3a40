package io.gleaner.coordinator.watch.page;

import static java.util.regex.Matcher.quoteReplacement;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.watch.page.PageSource.OfJob;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.watch.statistics.Timeline.Block;
import io.gleaner.coordinator.watch.statistics.Timeline.Lane;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.JobSnapshot;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders a Job's snapshot for browsers: as JSON for the live page, or as one self-contained HTML
 * file.
 */
public final class HtmlReport {
  private static final int MAX_FAILED_ITEMS = 500;

  private HtmlReport() {}

  /** Returns an HTML document that loads nothing from any server. */
  public static String of(JobOverview picture, FailureIndex failures) {
    String style = file("uplot/uPlot.min.css") + file("page.css");
    String library =
        library("uplot", "uPlot.iife.min.js") + library("idiomorph", "idiomorph.min.js");
    String script = file("dom.js") + file("plots.js") + file("failures.js") + file("picture.js");
    String data =
        json(new OfJob(picture, List.of(), true))
            .putPOJO("samples", failures.samples(MAX_FAILED_ITEMS))
            .toString()
            // Item text is untrusted, and must not be able to close the script element.
            .replace("<", "\\u003c");
    String policy =
        "default-src 'none'; img-src data:; style-src %s; script-src %s %s"
            .formatted(digest(style), digest(library), digest(script));
    String head = "<meta http-equiv=\"Content-Security-Policy\" content=\"" + policy + "\">\n";
    String styles = "<style>" + style + "</style>\n";
    String json = "<script type=\"application/json\" id=\"data\">" + data + "</script>\n";
    String scripts = json + "<script>" + library + "</script>\n<script>" + script + "</script>\n";
    return file("page.html")
        .replaceFirst("(<link rel=.style.*\n)+", quoteReplacement(head + styles))
        .replaceFirst("(<script src=.*\n)+", quoteReplacement(scripts));
  }

  private static String library(String folder, String script) {
    return "/*\n%s*/\n%s\n".formatted(file(folder + "/LICENSE"), file(folder + "/" + script));
  }

  private static String file(String name) {
    return PackagedFile.text(HtmlReport.class, name);
  }

  private static String digest(String text) {
    byte[] hash = ItemDigest.sha256(Bytes.utf8(text));
    return "'sha256-" + Base64.getEncoder().encodeToString(hash) + "'";
  }

  /** Returns the JSON that {@code picture.js} reads. */
  static ObjectNode json(OfJob sight) {
    JobOverview picture = sight.picture();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    figures(picture, json);
    json.put("status", sight.status()).put("parameters", sight.parameters());
    json.putPOJO("durations", picture.durations()).putPOJO("usage", picture.usage());
    json.putPOJO("failures", picture.failed());
    lanes(picture.lanes(), json);
    json.putPOJO("course", picture.course()).putPOJO("workers", picture.workers());
    return json.putPOJO("actions", sight.actions()).put("last", sight.last());
  }

  private static void figures(JobOverview picture, ObjectNode json) {
    JobSnapshot job = picture.job();
    ListCounts counts = picture.counts();
    json.put("job", job.job()).put("submitted", job.submission().isPresent());
    json.put("reason", Reasons.ofFailure(job.view().reason()));
    json.put("over", job.ended()).put("endedAt", job.endedAt());
    json.put("now", job.now()).put("total", orNull(counts.total())).put("filled", counts.filled());
    json.put("done", counts.done()).put("failed", job.failed()).put("running", job.running());
    json.put("waiting", counts.waiting()).put("retries", job.retries());
    json.put("kept", counts.kept()).putPOJO("keptItems", picture.kept());
    json.put("paused", job.pausedMillis()).put("standstill", picture.standstill());
    json.put("elapsed", orNull(picture.elapsed())).put("left", orNull(picture.left()));
    json.put("perSecond", picture.perSecond().orElse(0));
  }

  private static @Nullable Long orNull(OptionalLong value) {
    return value.isPresent() ? Long.valueOf(value.getAsLong()) : null;
  }

  /**
   * Adds the timeline. There can be thousands of blocks, so each is a compact array with times
   * relative to {@code lanesFrom}.
   */
  private static void lanes(List<Lane> lanes, ObjectNode json) {
    Stream<Block> blocks = lanes.stream().flatMap(lane -> lane.blocks().stream());
    long from = blocks.mapToLong(Block::from).min().orElse(0);
    json.put("lanesFrom", from);
    ArrayNode all = json.putArray("lanes");
    for (Lane lane : lanes) {
      all.addArray()
          .add(lane.worker())
          .addPOJO(lane.blocks().stream().map(block -> fields(block, from)).toList())
          .addPOJO(lane.blocks().stream().map(HtmlReport::name).toList())
          .add(lane.host());
    }
  }

  /** Returns the item of a block, unless it merges several that all succeeded. */
  private static String name(Block block) {
    return block.done() > 1 && block.wrong() == 0 ? "" : block.name();
  }

  private static long[] fields(Block block, long from) {
    long[] all = {
      block.from() - from,
      block.to() - block.from(),
      block.index(),
      block.done(),
      block.busy(),
      block.retried(),
      block.failed(),
      block.lost(),
      block.outrun(),
      block.running() ? 1 : 0
    };
    // A single successful attempt needs only the first three fields.
    boolean usual = block.done() == 1 && !block.running() && block.wrong() == 0;
    return usual ? Arrays.copyOf(all, 3) : all;
  }
}
