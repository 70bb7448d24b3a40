package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the assembled program in locales in which Java writes other digits or supports only ASCII.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LocaleIT extends ShellLines {
  @Test
  void aJobRunsInEgypt() {
    Map<String, String> arabic =
        Map.of("GLEANER_JAVA_OPTS", "-Duser.language=ar -Duser.country=EG");
    try (Coordination here = new Coordination(folder, arabic)) {
      String said = here.gleaner("run", "-k", "--", "echo", "{#}", "{}", ":::", "a", "b");

      assertThat(said).containsSubsequence("1 a\n", "2 b\n", "complete: 2 items done");
    }
  }

  @Test
  void aReaderWhoHasHadEnoughIsNoErrorInFrench() {
    String french = "export LOCPATH=$PWD LC_ALL=fr_FR.UTF-8; ";
    String speaks = "localedef -i fr_FR -f UTF-8 ./fr_FR.UTF-8; %s ls nothing 2>&1 | grep -q Aucun";
    assumeTrue(exit(shell(speaks.formatted(french))) == 0, "the C library has no French here");

    assertThat(exit(shell(french + "yes | gleaner run -- echo 2>err | head -1"))).isZero();
    assertThat(lines("err")).anyMatch(line -> line.contains("closed by its reader"));
  }

  /**
   * The locales are those under cron, in a script that sorts, and after ssh to a machine that lacks
   * the user's locale.
   */
  @ParameterizedTest
  @CsvSource({"LANG=,unset", "LC_ALL=C,C", "LANG=xx_XX.UTF-8,unset"})
  void pathsHaveAnyLettersAndCommandsKeepTheUsersLocale(String locale, String seen) {
    write("seen", "echo ${LC_ALL-unset} ${GLEANER_SAVED_LC_ALL-unset}\n");
    String line =
        """
        unset LANG LC_ALL LC_CTYPE; export %s; u=$(printf '\\303\\274')
        mkdir $u && cd $u && echo x >$u.txt && export XDG_STATE_HOME=$PWD
        gleaner run -p 2 -c 1 -a $u.txt --joblog $u.log --on-end "sh ../seen >$u" -- sh ../seen >../out 2>../err
        code=$?; cat $u >>../out; cd .. && rm $u/$u.log && rm -r $u && exit $code; exit 1
        """;
    assertThat(exit(shell(line.formatted(locale)))).as("%s", lines("err")).isZero();
    assertThat(lines("out")).containsExactly(seen + " unset", seen + " unset");
  }
}
