package io.gleaner.coordinator.job.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.command.ArrayIndexUse;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.SlurmVariables.Place;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which variables of Slurm a run sets for a script, and which it warns of. */
@NullMarked
class SlurmVariablesTest {
  private static final String INDEX = "SLURM_ARRAY_TASK_ID";
  private static final String ARRAY_SCRIPT =
      "#SBATCH --array=1-3\nsed -n ${SLURM_ARRAY_TASK_ID}p names";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "#SBATCH --array=1-3|true",
        "#SBATCH -p long -a 1-3 # samples|true",
        "#SBATCH -a1-3|true",
        "##SBATCH --array=1-3|false",
        "#SBATCH -a 1-3\\ni=${SLURM_ARRAY_TASK_ID:-$1}|false",
        "#SBATCH -a 1-3\\ni=${SLURM_ARRAY_TASK_ID:-$1}\\nj=$SLURM_ARRAY_TASK_ID|true",
        "#SBATCH -p long # --array=1-3|false",
        "set -e\\n#SBATCH --array=1-3|false",
        "touch out_$SLURM_ARRAY_TASK_ID|true",
        "touch out_${SLURM_ARRAY_TASK_ID:-1}|true",
        "SLURM_ARRAY_TASK_ID=$2\\ntouch out_$SLURM_ARRAY_TASK_ID|false"
      })
  void theIndexIsSetIfTheScriptReadsItOrAsksForAnArray(String lines, boolean expected)
      throws IOException {
    assertThat(use(job(lines, Settings.NONE), Map.of()).isWanted()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '^',
      quoteCharacter = '`',
      value = {
        "echo done >out_$SLURM_ARRAY_TASK_ID^true",
        "Rscript -e \"Sys.getenv('SLURM_ARRAY_TASK_ID')\"^true",
        "python3 -c \"os.environ.get('SLURM_ARRAY_TASK_ID')\"^false",
        "touch out_${SLURM_ARRAY_TASK_ID:-1}^false",
        "if [ -n \"$SLURM_ARRAY_TASK_ID\" ]; then touch $SLURM_ARRAY_TASK_ID; fi^false",
        "#SBATCH --array=1-3^false"
      })
  void onlyAScriptWithoutAFallbackNeedsWholeNumbers(String lines, boolean expected)
      throws IOException {
    HandlerSettings settings = use(job(lines, Settings.NONE), Map.of()).settings(() -> true);

    assertThat(settings.get(JobSettings.ARRAY_INDEX)).isTrue();
    assertThat(settings.get(JobSettings.NEEDS_ARRAY_INDEX)).isEqualTo(expected);
  }

  @Test
  void anOlderJobGetsTheIndexOnlyForAnArrayLine() throws IOException {
    JobDescription job = job("touch $SLURM_ARRAY_TASK_ID", Settings.NONE);

    assertThat(use(job, Map.of()).settings(() -> false)).isEqualTo(job.handler());
  }

  @Test
  void anIndexThatSomethingElseSetsIsLeftAlone() throws IOException {
    assertLeftAlone(job(ARRAY_SCRIPT, env(INDEX + "={}")), Map.of());
    assertLeftAlone(job(ARRAY_SCRIPT, Settings.NONE, "env", INDEX + "={}"), Map.of());
    assertLeftAlone(job(ARRAY_SCRIPT, Settings.NONE, "sbatch", "--wait"), Map.of());
    assertLeftAlone(job(ARRAY_SCRIPT, Settings.NONE), Map.of(INDEX, "4"));
  }

  private static void assertLeftAlone(JobDescription job, Map<String, String> env) {
    assertThat(use(job, env).isWanted()).isFalse();
    assertThat(new SlurmVariables(job, env).advice(Place.HERE, Naming.FLAG)).isEmpty();
  }

  private static ArrayIndexUse use(JobDescription job, Map<String, String> env) {
    return new ArrayIndexUse(job.handler(), job.reading(env), env);
  }

  @Test
  void theRunsOwnIndexDoesNotReachOtherMachines() throws IOException {
    assertThat(
            new SlurmVariables(job(ARRAY_SCRIPT, Settings.NONE), Map.of(INDEX, "4"))
                .advice(Place.ELSEWHERE, Naming.METHOD))
        .singleElement()
        .asString()
        .contains("env(\"SLURM_ARRAY_TASK_ID\", \"{}\")");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '^',
      quoteCharacter = '`',
      value = {
        "SLURM^sed -n ${SLURM_ARRAY_TASK_ID}p $1^--env 'SLURM_ARRAY_TASK_ID={}'",
        "HERE^SLURM_ARRAY_TASK_ID=${SLURM_ARRAY_TASK_ID:-1}^--env 'SLURM_ARRAY_TASK_ID={}'",
        "ELSEWHERE^i = os.environ['SLURM_ARRAY_TASK_ID']^--env 'SLURM_ARRAY_TASK_ID={}'",
        "SLURM^shard --of $SLURM_ARRAY_TASK_COUNT^--env 'SLURM_ARRAY_TASK_COUNT=VALUE'",
        "HERE^n=${SLURM_ARRAY_TASK_ID:-$1}\\ntouch out_$SLURM_ARRAY_TASK_ID^--env 'SLURM_ARRAY_TASK_ID={}'",
        "SLURM^#SBATCH -t 5\\ncp $1 \"$TMPDIR/input\"^fixed names in $TMPDIR",
        "HERE^#SBATCH -t 5\\ncd $LSCRATCH^fixed names in $LSCRATCH",
        "SLURM^java -Xmx${SLURM_MEM_PER_NODE}m Tool^use $GLEANER_MEMORY_MB",
        "SLURM^#SBATCH --ntasks=2\\nmpirun -np $SLURM_NTASKS tool^use $GLEANER_CPUS",
        "SLURM^#SBATCH -n 2\\nsrun tool^srun without -n",
        "SLURM^d=/tmp/$SLURM_JOB_ID^SLURM_JOB_ID, which is the same",
        "SLURM^d=/tmp/$SLURM_JOB_ID; cat $1 >$d/in^SLURM_JOB_ID, which is the same",
        "SLURM^cp $1 $SLURM_TMPDIR/in^SLURM_TMPDIR, which is the same",
        "SLURM^echo done > log.${SLURM_JOBID}^SLURM_JOBID, which is the same",
        "SLURM^python3 -c \"scratch = os.environ['SLURM_JOB_ID']\"^SLURM_JOB_ID, which is the same",
        "HERE^#SBATCH -t 5\\nrm -r /scratch/$SLURM_JOB_ID^SLURM_JOB_ID, which is empty",
        "HERE^#SBATCH -t 5\\ncd $SLURM_SUBMIT_DIR^SLURM_SUBMIT_DIR, which is not set"
      })
  void aVariableThatDiffersFromSbatchsIsNamed(Place place, String lines, String expected)
      throws IOException {
    assertThat(advice(lines, place)).singleElement().asString().contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# It once used $SLURM_ARRAY_TASK_ID.",
        "i=${SLURM_ARRAY_TASK_ID:-$1}",
        "i=${1:-$SLURM_ARRAY_TASK_ID}",
        "echo \"job $SLURM_JOB_ID\" >>log",
        "if [ -n \"$SLURM_JOB_ID\" ]; then",
        "d=/tmp/$SLURM_JOB_ID.$GLEANER_ITEM_INDEX",
        "d=$(mktemp -d -p $SLURM_TMPDIR)",
        "[ -n \"$SLURM_JOB_ID\" ] || echo use sbatch >&2",
        "#SBATCH -t 5\\nsort -T $TMPDIR $1 >$TMPDIR/sorted-$1; cp $1 \"$TMPDIR/$1\"",
        "#SBATCH -t 5\\nexport TMPDIR=$(mktemp -d -p \"$TMPDIR\")\\ncd $TMPDIR",
        "#SBATCH -n 2\\nsrun -n 2 tool",
        "#SBATCH -c 2\\ncd $SLURM_SUBMIT_DIR; sort --parallel=$SLURM_CPUS_PER_TASK"
      })
  void aScriptThatIsRightOnSlurmGetsNoAdvice(String lines) throws IOException {
    assertThat(advice(lines, Place.SLURM)).isEmpty();
  }

  @Test
  void aScriptThatAShellScriptCallsIsReadToo() throws IOException {
    Path inner = Files.writeString(folder.resolve("fit.R"), "Sys.getenv('SLURM_ARRAY_TASK_ID')");

    assertThat(advice("Rscript " + inner, Place.SLURM))
        .singleElement()
        .asString()
        .startsWith(inner + " uses " + INDEX);
    assertThat(advice("sbatch " + inner, Place.SLURM)).isEmpty();
  }

  @Test
  void resultsThatWereMadeWithoutTheIndexNeedAChoice() throws IOException {
    JobDescription before = job(ARRAY_SCRIPT, Settings.NONE);
    JobDescription now = job(ARRAY_SCRIPT, Settings.NONE.with(JobSettings.ARRAY_INDEX, true));
    WorkSources sources = WorkSources.of(now, Map.of());

    SourceChanges changes =
        new SourceChanges(
            "old", SourceRecord.of(WorkSources.of(before, Map.of())).changes(sources));

    assertThat(now.ledgerSpec(InputRule.RAW)).isEqualTo(before.ledgerSpec(InputRule.RAW));
    assertThat(changes.only(Role::needsChoice).clauses())
        .containsExactly("the variable " + INDEX + " has changed");
    assertThat(
            SourceRecord.of(sources)
                .changes(WorkSources.of(job(ARRAY_SCRIPT, env(INDEX + "={}")), Map.of())))
        .isEmpty();
  }

  private List<String> advice(String lines, Place place) throws IOException {
    return new SlurmVariables(job(lines, Settings.NONE), Map.of()).advice(place, Naming.FLAG);
  }

  private static Settings env(String entry) {
    return Settings.NONE.with(JobSettings.ENV, List.of(entry));
  }

  /** Returns a Job whose command is these words, followed by a script with these lines. */
  private JobDescription job(String lines, Settings settings, String... words) throws IOException {
    Path script =
        Files.writeString(
            folder.resolve("job.slurm"), "#!/bin/bash\n" + lines.replace("\\n", "\n") + "\n");
    List<Bytes> command =
        Stream.concat(Stream.of(words), Stream.of(script.toString())).map(Bytes::utf8).toList();
    return JobDescription.of(ItemFormat.LINES, command, settings);
  }
}
