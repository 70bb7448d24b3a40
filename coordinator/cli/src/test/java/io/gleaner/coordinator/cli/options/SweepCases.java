package io.gleaner.coordinator.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Command lines with sources, tables and columns, and the files that they name. */
public abstract class SweepCases {
  /**
   * The words behind the program, and the arguments of each command, which GNU parallel gives too.
   * Options stand before --. The files are written by {@link #files}.
   */
  static final List<String> CASES =
      List.of(
          "{1}{2} ::: a b ::: 1 2 = [a1] [a2] [b1] [b2]",
          "::: a b ::: 1 2 = [a][1] [a][2] [b][1] [b][2]",
          "{} ::: a b ::: 1 2 = [a][1] [a][2] [b][1] [b][2]",
          "{2} {1} ::: a b ::: 1 2 = [1][a] [2][a] [1][b] [2][b]",
          "{3}{2}{1} ::: a b ::: 1 2 ::: x y = [x1a] [y1a] [x2a] [y2a] [x1b] [y1b] [x2b] [y2b]",
          "{1}{2} ::: a b c :::+ 1 2 3 = [a1] [b2] [c3]",
          "{1}{2}{3} ::: a b :::+ 1 2 ::: x y = [a1x] [a1y] [b2x] [b2y]",
          "{1}{2}{3} ::: x y ::: a b :::+ 1 2 = [xa1] [xb2] [ya1] [yb2]",
          "{1}{2} :::: letters digits = [a1] [a2] [a3] [b1] [b2] [b3]",
          "{1}{2} :::: letters ::::+ letters = [aa] [bb]",
          "{1}{2} ::: x :::: letters = [xa] [xb]",
          "{1} :::: letters = [a] [b]",
          "{1} {} ::: a b = [a][a] [b][b]",
          "{1.} {1/} {1//} {1/.} ::: d/a.b = [d/a][a.b][d][a]",
          "{2.} {2/} {2//} {2/.} ::: x ::: d/a.b = [d/a][a.b][d][a]",
          "{.} {/} ::: d/a.b d/c ::: e/f.g = [d/a][e/f][a.b][f.g] [d/c][e/f][c][f.g]",
          "{-1}{-2} ::: a ::: 1 = [1a]",
          "{#}:{2} ::: a b ::: x y = [1:x] [2:y] [3:x] [4:y]",
          "{1}-{2} ::: a_b $x ::: *~' = [a_b-*~'] [$x-*~']",
          "{1}{2} ::: {2} ::: {1} = [{2}{1}]",
          "--colsep : -- {2}.{1} :::: table = [2.a] [4.b]",
          "--colsep : -- :::: table = [a][2] [b][4]",
          "-N 2 -- ::: a b c = [a][b] [c]",
          "-N 2 -- {2}{1} :::: digits = [21] [3]",
          "-N 2 -- {1} {2} ::: a b c = [a][b] [c]",
          "-N 2 -- ::: a b ::: 1 = [a][1][b][1]",
          "-N 2 --colsep : -- :::: table = [a][2][b][4]",
          "-L 2 -- :::: digits = [1][2] [3]",
          "-a letters -a digits -- {1}{2} = [a1] [a2] [a3] [b1] [b2] [b3]",
          "--arg-file letters -- ::: x = [a][x] [b][x]",
          "--link -- {1}{2} ::: a b c ::: 1 2 = [a1] [b2] [c1]",
          "--xapply -a letters -a digits -- {1}{2} = [a1] [b2] [a3]",
          "-C : -- {2}{3} :::: table letters = [2a] [2b] [4a] [4b]",
          "--colsep , -- {2} ::: a,b c,d = [b] [d]",
          "--colsep \\t -- {2}:{1} :::: tabs = [size:name] [12:elm]",
          "--colsep : --trim n -- :::: table = [a][ 2] [b][4 ]",
          "--header : -- {size}-{name} :::: tabs = [12-elm]",
          "--header : --colsep : -a table -- {a} = [b]",
          "--header : -- {n}{x} ::: x a b ::: n 1 = [1a] [1b]",
          "--header : -- {name}{a} :::: tabs letters = [elmb]",
          "--skip-first-line -- :::: digits = [2] [3]",
          "-r -- :::: gaps = [ a ] [b]",
          "--no-run-if-empty --trim lr -- :::: gaps = [a] [b]",
          "-r --trim l -a gaps -- = [a ] [b]",
          "-d , -a commas -- = [a] [b c] [d]",
          "--delimiter \\040 -a commas -- = [a,b] [c,d]",
          "-d ,b -a commas -- = [a] [ c,d]",
          "-X -- {} z ::: a b c = [a][b][c][z]",
          "-m -N 2 -- ::: a b c = [a][b] [c]",
          "--xargs -- :::: digits = [1][2][3]");

  private static final Set<String> FILES =
      Set.of("letters", "digits", "table", "tabs", "gaps", "commas");

  public @TempDir Path folder;

  @BeforeEach
  void files() throws IOException {
    Files.writeString(folder.resolve("letters"), "a\nb\n");
    Files.writeString(folder.resolve("digits"), "1\n2\n3\n");
    Files.writeString(folder.resolve("table"), "a: 2\nb:4 \n");
    Files.writeString(folder.resolve("tabs"), "name\tsize\nelm\t12\n");
    Files.writeString(folder.resolve("gaps"), " a \n\n  \nb\n");
    Files.writeString(folder.resolve("commas"), "a,b c,d");
  }

  /** The options of a case, a program, and the rest. */
  List<String> words(String line, String... program) {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.replaceAll(word -> FILES.contains(word) ? folder.resolve(word).toString() : word);
    int options = Math.max(0, words.indexOf("--"));
    words.remove("--");
    words.addAll(options, List.of(program));
    return words;
  }
}
