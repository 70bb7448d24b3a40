package io.gleaner.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.command.NamedFile.Kind;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandReadingTest {
  private final Map<String, String> env = new HashMap<>();
  private HandlerSettings settings = HandlerSettings.DEFAULT;
  private Path root = Path.of("");

  @BeforeEach
  void createFolders(@TempDir Path folder) throws IOException {
    root = Files.createDirectories(folder.toRealPath().resolve("project"));
    env.put("HOME", Files.createDirectories(root.resolveSibling("home")).toString());
    env.put("PATH", "/usr/bin:/bin");
  }

  /** Jobs have stored digests under these names, which are those of release 0.4.0. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " is ",
      quoteCharacter = '^',
      textBlock =
          """
          tools/step.sh {} | sort is tools/step.sh
          sh $(pwd)/tools/step.sh is ./tools/step.sh
          "${TOOLS}"/step.sh {} is ${TOOLS}/step.sh
          ~/../project/tools/step.sh {} is ~/../project/tools/step.sh
          cd tools && ./step.sh is tools/step.sh
          (cd none); (cd tools; sh step.sh) is tools/step.sh
          PATH=$TOOLS:$PATH; timeout 5 step.sh is step.sh
          F=tools/step.sh; sh $F is tools/step.sh
          bash -c 'cd tools; ./step.sh "$1"' sh {} is tools/step.sh
          tool --script=tools/step.sh is tools/step.sh
          echo `tools/step.sh` is tools/step.sh
          tools/step.sh "unclosed is tools/step.sh
          """)
  void aScriptIsKnownByTheWordThatNamesIt(String line, String name) throws IOException {
    write("tools/step.sh", "#!/bin/sh\n");
    env.put("TOOLS", root + "/tools");

    assertThat(names(read(line), Kind.PROGRAM)).contains(name);
  }

  @Test
  void theSearchFollowsNamesAndNothingElse() throws IOException {
    write(
        "sim.py",
        """
        \"""Writes what plot.py shows.\"""
        import model  # not legacy
        from pkg.sub import rates
        def main(): pass
        out = open(os.path.join("conf", "site.ini"))
        """);
    write("model.py", "import units, numpy");
    write("src/units.py", "");
    for (String name :
        List.of("pkg/__init__.py", "pkg/sub/rates.py", "conf/site.ini", "plot.py", "legacy.py")) {
      write(name, "");
    }
    for (String name :
        List.of(
            "out", "src/main.py", "model.js", "other/model.py", "conf/site.bak", "pkg/unused.py")) {
      write(name, "");
    }

    CommandReading reading = read("python3 sim.py {}");

    assertThat(names(reading, Kind.SOURCE))
        .containsExactlyInAnyOrder(
            "model.py", "src/units.py", "pkg/__init__.py", "pkg/sub/rates.py");
    assertThat(names(reading, Kind.DATA)).containsExactly("conf/site.ini");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " makes ",
      quoteCharacter = '^',
      textBlock =
          """
          mkdir -p out; date >"out/$1" makes out/1
          file=out/$GLEANER_ITEM_INDEX; date >>"$file" makes out/1
          mkdir -p out; tool -o "out/$(basename "$1")" makes out/1
          tool "$1" "$PWD/out/$1" makes out/1
          tool "$1" "out/$1/result.txt" makes out/1/result.txt
          mkdir -p out; cd out; date >"$1" makes out/1
          date >"$1" makes 1
          """)
  void aNumberInAScriptDoesNotNameTheFileOfAnItem(String line, String file) throws IOException {
    write("run.sh", "#!/bin/sh\n" + line + " || exit 1\n");
    write(file, "result");

    assertThat(names(read("./run.sh {}"), Kind.DATA)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " reads ",
      quoteCharacter = '^',
      textBlock =
          """
          cat data/1 >"data/$1" reads data/1
          for n in 1 2; do cat "data/$n" "$1"; done >"out/$1" reads data/1
          for n in 1 2; do cat "data/$n" "data/$1.csv"; done reads data/1
          for n in 1 2; do cat "$n/rates.csv" "$1"; done >"$(mktemp)" reads 1/rates.csv
          mkdir -p "$1"; for n in 1 2; do cat "$n/rates.csv"; done >"$1/sum" reads 1/rates.csv
          python3 -c 'open(join("runs", "0", "in.txt"))' >"runs/$1/out.txt" reads runs/0/in.txt
          python3 -c 'open(join("runs", "0", "sum"))' >"runs/$1/sum" reads runs/0/sum
          for n in 2023 2024; do cat "data/$n"; done >"data/$1" reads data/2023
          for n in rates; do cat "data/$n" "data/$1"; done reads data/rates
          """)
  void aSharedFileCountsBesideThoseOfTheItems(String line, String file) throws IOException {
    write("run.sh", "#!/bin/sh\n" + line + "\n");
    write(file, "data");

    assertThat(names(read("./run.sh {}"), Kind.DATA)).containsExactly(file);
  }

  @Test
  void installedPackagesAreLeftOut() throws IOException {
    write("run.sh", "#!/bin/sh\n. venv/bin/activate\nnode main.js\n");
    write("venv/pyvenv.cfg", "");
    write("venv/bin/activate", "echo $PROMPT_COLOR\n");
    write("main.js", "require('./node_modules/left/index.js')");
    write("node_modules/left/index.js", "");

    CommandReading reading = read("./run.sh {}");

    assertThat(names(reading, Kind.SOURCE)).containsExactly("main.js");
    assertThat(reading.variables()).isEmpty();
  }

  @Test
  void aFolderThatIsTooLargeToListStillGivesItsModules() throws IOException {
    for (int number = 0; number < 1_100; number++) {
      Files.createFile(root.resolve(number + ".dat"));
    }
    write("sim.py", "import model\nopen('rates.csv')");
    write("model.py", "");
    write("rates.csv", "");

    assertThat(read("python3 sim.py {}").files())
        .extracting(NamedFile::name)
        .contains("model.py", "rates.csv");
  }

  @Test
  void whatTheCodeWritesIsNoSource() throws IOException {
    write(
        "run.sh", "#!/bin/sh\nLOG=history.txt\nwc history.txt\necho $1 >>\"$LOG\"\npython3 a.py\n");
    write(
        "a.py",
        "CACHE = 'seen.txt'\nopen('catalog.txt')\nopen('report.csv', 'w')\nLOG = 'run.log'\n");
    for (String name : List.of("history.txt", "seen.txt", "catalog.txt", "report.csv", "run.log")) {
      write(name, "");
    }

    assertThat(read("./run.sh {}").files())
        .filteredOn(it -> it.kind() == Kind.DATA)
        .extracting(it -> it.name() + " " + it.mayBeWritten())
        .containsExactlyInAnyOrder("seen.txt true", "catalog.txt false");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " has ",
      quoteCharacter = '^',
      textBlock =
          """
          wc <in/{} has INPUT in/{}
          cat logs/{}/*.log has INPUT logs/{}/*.log
          cd cases/{} && make has INPUT cases/{}
          cd data; wc --files0-from={.}.txt has INPUT data/{.}.txt
          ./run.sh {} has INPUT reads/{}.fq
          ./run.sh --fast | cat has INPUT {}
          sort {} >{.}.out has OUTPUT {.}.out
          out={.}.out; [ -e $out ] || sort {} >$out has OUTPUT {.}.out
          sort {} | tee {.}.out has OUTPUT {.}.out
          cat reads/{}_R{1,2}.fq has INPUT reads/{}_R*.fq
          sort {} -o {.}.out has PROBABLE_OUTPUT {.}.out
          """)
  void aPathWithAPlaceholderBelongsToTheItem(String line, String expected) throws IOException {
    write("run.sh", "#!/bin/sh\nsample=$1\nwc \"reads/$sample.fq\"\n");

    assertThat(read(line).itemPaths())
        .extracting(it -> it.use() + " " + it.template())
        .contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ref=$1; shift; id=$1; shift; cat $ref in/$id.fq >$1",
        "note() { date >>\"$1\"; }; note run.log; cat \"$1\" in/$2.fq",
        "main() { cat in/$2.fq >$3; }\nmain \"$@\"",
        "while true; do case $1 in -o) out=$1;; esac; done; cat in/$2.fq >$out"
      })
  void whatAScriptDoesWithItsArgumentsHidesNoFile(String text) throws IOException {
    write("run.sh", "#!/bin/sh\n" + text);
    write("ref.fa", "");

    CommandReading reading = read("./run.sh ref.fa {} out/{} 2>{}.err");

    assertThat(names(reading, Kind.DATA)).containsExactly("ref.fa");
    assertThat(reading.itemPaths())
        .contains(new ItemPath("in/{}.fq", ItemPath.Use.INPUT))
        .noneMatch(it -> it.template().endsWith(".err"));
  }

  /** Release 0.4.0 has recorded other files under the short names. */
  @Test
  void aProgramThatIsFoundInANewWayHasANewName() throws IOException {
    for (String name : List.of("bin/tool", "venv/bin/tool", "m.py", "sub/m.py")) {
      write(name, "#!/bin/sh\n");
    }
    write("activate", "PATH=%s/venv/bin:$PATH".formatted(root));
    env.put("PATH", root + "/bin");

    assertThat(names(read(". ./activate && tool {}"), Kind.PROGRAM))
        .contains(root + "/venv/bin/tool")
        .doesNotContain("tool");
    assertThat(names(read("cd sub && python3 -m m {}"), Kind.PROGRAM))
        .containsExactly(root + "/sub/m.py");
  }

  @Test
  void messagesInAnItemsFolderDoNotCrowdOutItsFiles() throws IOException {
    String messages =
        IntStream.range(0, 40)
            .mapToObj("echo step%1$s \"$1 is at ./%1$s\"\n"::formatted)
            .collect(Collectors.joining());
    write(
        "run.sh",
        "#!/bin/sh\ncd work/$1\n" + messages + "sort ../../in/$1.fq >tmp.fq; wc tmp.fq >count.txt");

    assertThat(read("./run.sh {} >{}.log").itemPaths())
        .contains(new ItemPath("in/{}.fq", ItemPath.Use.INPUT))
        .filteredOn(it -> it.use() == ItemPath.Use.OUTPUT)
        .extracting(ItemPath::template)
        .containsExactly("work/{}/count.txt");
  }

  @Test
  void aColumnAndTheWorkingFolderMayBeInAPath() {
    settings = settings.with(JobSettings.COLUMNS, true).with(JobSettings.WORKDIR, "runs/{id}");

    assertThat(read("wc ../../reads/{first name}.fq >{output}").itemPaths())
        .extracting(ItemPath::template)
        .containsExactlyInAnyOrder("runs/{id}", "reads/{first name}.fq");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " in ",
      quoteCharacter = '^',
      textBlock =
          """
          echo ${SEED:-1} in a.sh
          echo $((SEED + 1)) in a.sh
          os.environ.get("SEED", 1) in a.py
          Sys.getenv('SEED') in a.R
          Sys.getenv(c("SEED")) in a.R
          const {SEED} = process.env in a.js
          print $ENV{SEED} in a.pl
          process.env.SEED in a.js
          BEGIN { print ENVIRON["SEED"] } in a.awk
          """)
  void aVariableCountsInAnyLanguage(String text, String script) throws IOException {
    write("run.sh", "#!/bin/sh\n# Not $OTHER.\n./" + script);
    write(script, text);

    assertThat(read("./run.sh {}").variables()).containsExactly("SEED");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " gives ",
      quoteCharacter = '^',
      textBlock =
          """
          cat ~/ref {} gives true
          cat "$HOME"/ref {} gives true
          cd ~; ls gives true
          python3 -c 'open(expanduser("~/ref"))' gives true
          R=${REF:-~/ref}; cat $R/x gives true
          export PATH=$PATH:~/bin; tool gives true
          python3 -c 'os.system("cd ~ && ls")' gives true
          awk '$1 ~/chr/' {} gives false
          awk 'name !~/chr/' {} gives false
          perl -ne 'print if $_=~/chr/i' {} gives false
          """)
  void aTildeMayBeAnOperator(String line, boolean usesHome) {
    assertThat(read(line).code().get(0).usesHome()).isEqualTo(usesHome);
  }

  @ParameterizedTest
  @CsvSource({
    "docker run x, docker",
    "sudo /usr/bin/podman container run x, podman",
    "cat {} | A=1 docker run -i x, docker",
    "sh -c 'docker run x', docker",
    "echo docker run x,",
    "docker pull run,",
    "mydocker run x,"
  })
  void aCallOfAContainerEngineIsFound(String line, String engine) {
    assertThat(read(line).code().get(0).containerEngine()).isEqualTo(Optional.ofNullable(engine));
  }

  @Test
  void aLongEvalIsReadToItsEnd() throws IOException {
    assertThat(
            read("eval " + "word ".repeat(30) + "'; docker run image'")
                .code()
                .get(0)
                .containerEngine())
        .contains("docker");
  }

  @Test
  void theFilesOfAConfigMapHaveTheSameNamesInEveryPod() throws IOException {
    write("job/..2027_01_02/main.sh", ". $(dirname $0)/lib.sh");
    write("job/..2027_01_02/lib.sh", "true");
    Files.createSymbolicLink(root.resolve("job/..data"), Path.of("..2027_01_02"));
    for (String name : List.of("main.sh", "lib.sh")) {
      Files.createSymbolicLink(root.resolve("job/" + name), Path.of("..data", name));
    }

    assertThat(names(read("sh job/main.sh {}"), Kind.SOURCE)).containsExactly("job/lib.sh");
  }

  @Test
  void aShimIsNotTheUsersCode() throws IOException {
    write("../home/.pyenv/shims/python3", "#!/bin/sh\nexport ROOT=/srv/pyenv\necho $DEBUG\n");
    env.put("PATH", env.get("HOME") + "/.pyenv/shims");

    assertThat(read("python3 -V {}").ownCode())
        .extracting(Code::name)
        .containsExactly("the command");
  }

  @ParameterizedTest
  @ValueSource(strings = {"./run.sh x$1 $1; ./run.sh y$1", "A=$A$A$1; eval \"$A; ./run.sh $A\""})
  void aScriptThatCallsItselfIsReadInFiniteTime(String text) throws IOException {
    write("run.sh", "#!/bin/sh\n" + text);

    assertThat(read("./run.sh {}").code()).hasSize(2);
  }

  @Test
  void anyCommandCanBeRead() throws IOException {
    List<String> pieces =
        List.of(
            "$( ) ${ } $A :- ` ' \" \\ << > \n = ~ / .. * [ ] {} cd sh -c -m ./a.sh a.py tee for é \0 \t \t \t"
                .split(" "));
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      String text =
          random.ints(10, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
      write("a.sh", text);
      write("a.py", text);

      assertThat(
              names(
                  read("./a.sh {}; python3 a.py; " + text.replace("\0", "").replace(">", "")),
                  Kind.PROGRAM))
          .as(text)
          .containsAnyOf("./a.sh", "a.py");
    }
  }

  private CommandReading read(String line) {
    return CommandReading.of(
        settings.with(JobSettings.SHELL, true), List.of(Bytes.utf8(line)), env, root);
  }

  private static Stream<String> names(CommandReading reading, Kind kind) {
    return reading.files().stream().filter(it -> it.kind() == kind).map(NamedFile::name);
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name).normalize();
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }
}
