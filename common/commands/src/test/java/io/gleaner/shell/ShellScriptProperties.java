package io.gleaner.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs scripts in real shells and checks that each item arrives as the bytes that it has. */
@Tag("slow")
class ShellScriptProperties {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int RANDOM_ITEMS = Integer.getInteger("items", 8);

  /** A script in which {@code p} prints its arguments in brackets, and what it must print. */
  private record Example(String script, String output) {}

  private static final List<Example> POSIX =
      examples(
          "p {}", "[@]",
          "p a{}b {}{}", "[a@b][@@]",
          "p '{}' 'a {} b'", "[@][a @ b]",
          "p \"{}\" \"it's {}\" '\"{}'", "[@][it's @][\"@]",
          "p \\'{} \"\\\"{}\" \\\\{}", "['@][\"@][\\@]",
          "p \\{} \"\\{}\" '\\{}'", "[@][\\@][\\@]",
          "v=1; p $v{} \"$v{}\" ${} \"${}\"", "[1@][1@][$@][$@]",
          "v={}; p \"$v\"", "[@]",
          "p \"$(p {} \"{}\" '{}')\"", "[[@][@][@]]",
          "p \"`p {} \\\"{}\\\" '{}'`\"", "[[@][@][@]]",
          "v=`v=\\`p {}\\`; p \"$v\"`; p \"$v\"", "[[[@]]]",
          "p \"$(case a in a) p {};; (b|c) ;; esac) {}\"", "[[@] @]",
          "p \"$( (p {}) ) {}\" $((1 << 2)) {}", "[[@] @][4][@]",
          "p x${u:-{}} \"${u:-{}}\" \"${u:-\"{}\"}\" x${u:-'{}'}", "[x@][@][@][x@]",
          "p \"${u:-'{}'}\" \"${u:-${w:-{}}}\"", "['@'][@]",
          "v={}.x; p \"${v#{}}\" \"${v#'{}'}\" ${#u}", "[.x][.x][0]",
          "case {} in {}) p same;; *) p other;; esac", "[same]",
          "cat <<E\n'{}' \"{}\"\n{}\n$(p {}) ${u:-{}}\nE\np {}", "'@' \"@\"\n@\n[@] @\n[@]",
          "cat <<'E'; p {}\n$u `a` \\{} \\\n{}\nE", "$u `a` \\@ \\\n@\n[@]",
          "cat <<-\"a b\"; cat <<E\n\t{}\n\ta b\nit's\nE\np {}", "@\nit's\n[@]",
          "p a # it's {}\np {}#{}", "[a][@#@]",
          "p {}>&1", "[@]",
          "f() { p {} \"$1\"; }; set -- 1 2; shift; IFS=a; f b", "[@][b]",
          "for i in {} \\\n {}; do p \"$i\"; done", "[@][@]",
          "sh -c 'printf [%s] {} \"{}\"'", "[@][@]",
          "env sh -ec \"printf [%s] {} '{}' $u\"", "[@][@]",
          "(trap 'p {}' EXIT)", "[@]");

  private static final List<Example> BASH =
      examples(
          "p $'\\t{}\\'' $\"{}\"", "[\t@'][@]",
          "cat <(p {}) - <<< {}", "[@]@\n",
          "a=({} x); p \"${a[0]}\" {a,{}.}", "[@][a][@.]",
          "[[ {} == {} && x{} =~ ^x{}$ ]] && p {}", "[@]",
          "v=a; p \"${v/a/{}}\"; ((1 << 2)) && p {}", "[@][@]",
          "function f { p {}; }; export -f f p; bash -c f", "[@]");

  private static final List<String> FIXED_ITEMS =
      List.of(
          "",
          "2",
          "-n",
          "E",
          "END",
          "esac",
          "a b",
          "*",
          "~",
          "it's",
          "\"",
          "\\",
          "a\nE\nb\n",
          "{}",
          "$(echo x)",
          "`echo x`",
          "'; echo x; '",
          "\"; echo x; \"",
          "a,b",
          "\u00ff\u00c3",
          "&");

  private static final String ALPHABET = "'\"\\`$(){}[]<>|&;#*?!~= \t\n\r-aE1/\u00e9\u0080";

  private static final String PRELUDE = "unset u v w; p() { printf '[%s]' \"$@\"; }\n";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"dash,C", "bash,C", "bash,C.UTF-8"})
  void anItemIsDataWhereverItsPlaceholderStands(String shell, String locale) throws Exception {
    List<Example> examples = new ArrayList<>(POSIX);
    examples.addAll(shell.equals("bash") ? BASH : List.of());
    Random random = new Random(SEED);
    for (Example example : examples) {
      List<String> items = new ArrayList<>(FIXED_ITEMS);
      for (int i = 0; i < RANDOM_ITEMS; i++) {
        items.add(randomItem(random));
      }
      List<String> scripts = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (String item : items) {
        ShellScript script = ShellScript.of(marked(example.script()));
        scripts.add(script.toRun(values(example.script(), item)));
        scripts.add(script.toShow(values(example.script(), item)));
        expected.addAll(Collections.nCopies(2, example.output().replace("@", item)));
      }
      List<String> printed = run(shell, locale, scripts);
      for (int i = 0; i < scripts.size(); i++) {
        assertThat(printed.get(i))
            .as("seed %s: %s", SEED, scripts.get(i))
            .isEqualTo(expected.get(i));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "p $(({} + 1))", "p \"$((${u:-{}} + 1))\"", "p $[{} + 1]", "((v = {} + 1)); p $v",
        "let v={}+1; p $v", "[[ {} -eq 2 ]] && p 3", "a=(1 2 3); p ${a[{}]}", "v=123; p ${v:{}}",
        "a[{}]=3; p ${a[2]}"
      })
  void arithmeticTakesNumbersOnly(String text) throws Exception {
    ShellScript script = ShellScript.of(marked(text));
    assertThat(run("bash", "C", List.of(script.toRun(values(text, "2"))))).containsExactly("[3]");
    for (String item : List.of("a[$(echo x)]", "PATH=1", "", "1`echo x`")) {
      assertThatThrownBy(() -> script.toRun(values(text, item)))
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining("not a number");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '^',
      value = {
        "p {}              ^ a  b     ^ [a  b]",
        "p \"{}\"          ^ $(echo x)^ [$(echo x)]",
        "{} | cat          ^ p a b    ^ [a][b]",
        "cd . && v=1 {}    ^ p a b    ^ [a][b]",
        "nice timeout 9 {} ^ printf %s a b ^ ab",
        "eval p {}         ^ a b      ^ [a][b]",
        "v1=x; p $v{}      ^ 1        ^ [x]",
        "p {}>&1           ^ 2        ^ [2]",
        "p $(({}))         ^ 1 + 2    ^ [3]"
      })
  void theScriptOfAShellCallRunsAnItemOnlyAsItsCommand(String text, String item, String output)
      throws Exception {
    String script = ShellScript.ofShellCall(marked(text)).toRun(values(text, item));
    assertThat(run("dash", "C", List.of(script))).containsExactly(output);
  }

  private static String randomItem(Random random) {
    StringBuilder item = new StringBuilder();
    for (int left = 1 + random.nextInt(8); left > 0; left--) {
      item.append(
          random.nextInt(5) == 0
              ? (char) (1 + random.nextInt(255))
              : ALPHABET.charAt(random.nextInt(ALPHABET.length())));
    }
    return item.toString();
  }

  /** Runs each script in a subshell of one shell, and returns what each has printed. */
  private List<String> run(String shell, String locale, List<String> scripts)
      throws IOException, InterruptedException {
    assumeTrue(Executables.exists(shell, System.getenv()), shell + " is not installed");
    StringBuilder all = new StringBuilder(PRELUDE);
    for (String script : scripts) {
      all.append("(eval '").append(script.replace("'", "'\\''")).append("'); printf '\\0'\n");
    }
    Path file = Files.write(folder.resolve("script"), Bytes.latin1(all.toString()).array());
    ProcessBuilder builder =
        new ProcessBuilder(shell, file.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().put("LC_ALL", locale);
    Process process = builder.start();
    process.getOutputStream().close();
    String printed = Bytes.wrap(process.getInputStream().readAllBytes()).latin1();
    assertThat(process.waitFor()).isZero();
    assumeTrue(!printed.contains("setlocale"), "there is no locale " + locale);
    return List.of(printed.split("\0", -1)).subList(0, scripts.size());
  }

  private static String marked(String text) {
    return text.replace("{}", String.valueOf(ShellScript.MARKER));
  }

  private static List<Values> values(String text, String item) {
    int count = text.split("\\{}", -1).length - 1;
    return Collections.nCopies(count, new Values(List.of(item), true, false));
  }

  private static List<Example> examples(String... scriptsAndOutputs) {
    List<Example> examples = new ArrayList<>();
    for (int i = 0; i < scriptsAndOutputs.length; i += 2) {
      examples.add(new Example(scriptsAndOutputs[i], scriptsAndOutputs[i + 1]));
    }
    return examples;
  }
}
