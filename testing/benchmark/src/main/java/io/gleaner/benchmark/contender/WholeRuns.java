package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Workloads that run a command for each line of a list, beside xargs and GNU parallel. */
final class WholeRuns {
  private static final int SHORT_LIST = 10;

  private final Site site;

  WholeRuns(Site site) {
    this.site = site;
  }

  List<Workload> all() throws IOException {
    return List.of(
        workload("`true`", "true", 2, silent(20_000, "item"), Peer.XARGS),
        // GNU parallel starts commands several times more slowly, so it gets a shorter list.
        workload("`true`", "true", 2, silent(2_000, "item"), Peer.PARALLEL),
        workload("`sha256sum` of a small file", "sha256sum", 2, smallFiles(20_000), Peer.XARGS),
        workload("`sleep 0.1`", "sleep", 2, silent(400, "0.1"), Peer.XARGS),
        workload("`sleep 0.1`", "sleep", 64, silent(2_000, "0.1"), Peer.XARGS),
        workload("`sleep 1`", "sleep", 200, silent(1_000, "1"), Peer.XARGS));
  }

  Workload shortRun() throws IOException {
    List<String> lines = Collections.nCopies(SHORT_LIST, "item");
    return workload("`echo`", "echo", 2, new Items(lines, lines), Peer.XARGS, Peer.PARALLEL);
  }

  Workload withMemory() throws IOException {
    Random random = new Random(1);
    List<String> rows =
        Stream.generate(() -> (100 + random.nextInt(901)) + "M").limit(site.size(5_000)).toList();
    Path list = Files.write(site.folder().resolve("memories"), rows);
    Script own =
        new Script("cat | \"$GLEANER_PROGRAM\" run -p 2 --item-memory {} -- true", list, List.of());
    Script xargs = new Script("cat | xargs -n 1 -P 2 true", list, List.of());
    return Workload.of(
        rows.size(),
        "× `true` with a memory for each, 2 at once",
        site.gleaners(Optional.empty(), each -> own.time(site, each)),
        site.peer(Peer.XARGS.title, InstalledPrograms.missing("xargs"), xargs));
  }

  private Workload workload(String what, String command, int slots, Items items, Peer... peers)
      throws IOException {
    Path list = Files.write(Files.createTempFile(site.folder(), "items", ""), items.lines());
    String gleaner = "cat | \"$GLEANER_PROGRAM\" run -p %s -- %s".formatted(slots, command);
    Script own = new Script(gleaner, list, items.expected());
    List<Contender> others = new ArrayList<>();
    for (Peer peer : peers) {
      String line = "cat | %s %s%s %s".formatted(peer.program, peer.options, slots, command);
      Script script = new Script(line, list, items.expected());
      others.add(site.peer(peer.title, InstalledPrograms.missing(peer.program), script));
    }
    Stream<Contender> gleaners = site.gleaners(Optional.empty(), each -> own.time(site, each));
    String description = "× %s, %s at once".formatted(what, slots);
    return Workload.of(
        items.lines().size(), description, gleaners, others.toArray(Contender[]::new));
  }

  private Items silent(int fullSize, String item) {
    return new Items(Collections.nCopies(site.size(fullSize), item), List.of());
  }

  private Items smallFiles(int fullSize) throws IOException {
    Files.createDirectories(site.folder().resolve("small"));
    List<String> names = new ArrayList<>();
    List<String> checksums = new ArrayList<>();
    for (int i = 0; i < site.size(fullSize); i++) {
      String name = "small/" + i;
      byte[] content = name.repeat(100).getBytes(StandardCharsets.UTF_8);
      Files.write(site.folder().resolve(name), content);
      names.add(name);
      checksums.add(sha256(content) + "  " + name);
    }
    return new Items(names, checksums);
  }

  private static String sha256(byte[] content) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(content));
  }

  /** The lines of a list, and the lines that running the command for all of them prints. */
  private record Items(List<String> lines, List<String> expected) {}

  private enum Peer {
    XARGS("`xargs`", "xargs", "-n 1 -P "),
    PARALLEL("GNU parallel", "parallel", "-j ");

    private final String title;
    private final String program;

    /** The options, which end with the one that takes the number of commands to run at once. */
    private final String options;

    Peer(String title, String program, String options) {
      this.title = title;
      this.program = program;
      this.options = options;
    }
  }
}
