package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a simulated user will do in one session. It is a pure function of a seed.
 *
 * @param fate how the items behave
 * @param named whether the user names the Job
 * @param items the number of items
 * @param itemMillis the duration of each item
 * @param workers the number of workers to ask for
 * @param troubles what happens to the first runs; later runs are undisturbed
 * @param asPrinted whether an interrupted run is resumed with the command that it printed
 * @param style an option for how results are shown, or an empty string
 * @param change an option that is changed when the line is typed again, or an empty string
 * @param repeated whether the line is typed once more after the Job is complete
 * @param growing whether the list gets more items before each of the first lines
 */
public record Plan(
    Input input,
    Output output,
    Fate fate,
    boolean named,
    int items,
    int itemMillis,
    int workers,
    List<Trouble> troubles,
    boolean asPrinted,
    String style,
    String change,
    boolean repeated,
    boolean growing) {
  /** How long running items may take to finish after the first Ctrl-C. */
  public static final long DRAIN_MILLIS = 2_000;

  /** The name of a named Job. */
  public static final String JOB = "night";

  /** A growing list has all its items when this many lines have been typed. */
  private static final int VERSIONS = 4;

  private static final List<Trouble.Kind> RARER =
      Stream.of(Trouble.Kind.values())
          .filter(kind -> kind != Trouble.Kind.NONE && kind != Trouble.Kind.CTRL_C)
          .toList();
  private static final List<String> STYLES = List.of("", "", "--keep-order ", "--tag ");
  private static final List<String> CHANGES =
      List.of("", "", "--max-attempts 9 ", "--item-timeout 1m ", "-p 3 ");

  /** Returns the plan for this seed. */
  public static Plan of(long seed) {
    Random random = new Random(seed);
    Fate fate = one(random, Fate.values());
    Output output = one(random, Output.values());
    // A Job needs a name if its output accumulates over several runs, or if items are retried
    // later.
    boolean named =
        fate == Fate.BAD
            || output == Output.APPENDED
            || output == Output.RESULTS
            || random.nextInt(3) > 0;
    int items = random.nextInt(8, 50);
    List<Trouble> troubles = new ArrayList<>();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      troubles.add(trouble(random, items));
    }
    // Any other output would hold only the results of the list's last version.
    boolean growing =
        named
            && (output == Output.APPENDED || output == Output.RESULTS || output == Output.TERMINAL)
            && random.nextBoolean();
    return new Plan(
        growing ? Input.FILE : one(random, Input.values()),
        output,
        fate,
        named,
        items,
        random.nextBoolean() ? 5 : random.nextInt(10, 300),
        random.nextInt(1, 3),
        List.copyOf(troubles),
        random.nextInt(3) == 0,
        output == Output.RESULTS ? "" : STYLES.get(random.nextInt(STYLES.size())),
        named ? CHANGES.get(random.nextInt(CHANGES.size())) : "",
        named && random.nextInt(4) == 0,
        growing);
  }

  private static Trouble trouble(Random random, int items) {
    // Half of all troubles are a Ctrl-C, the most common one in practice.
    Trouble.Kind kind =
        random.nextBoolean() ? Trouble.Kind.CTRL_C : RARER.get(random.nextInt(RARER.size()));
    Trouble.Moment moment = one(random, Trouble.Moment.values());
    return new Trouble(
        kind,
        moment,
        switch (moment) {
          case STARTING -> random.nextInt(4_000);
          case WORKING -> random.nextInt(items);
          case ENDING -> random.nextInt(500);
        });
  }

  /** Returns the trouble for the run with this number, counted from 0. */
  public Trouble trouble(int run) {
    return run < troubles.size() ? troubles.get(run) : Trouble.NONE;
  }

  /** Returns the length of the list for the typed line with this number, counted from 0. */
  public int listed(int line) {
    return growing ? Math.min(items, items * (line + 1) / VERSIONS) : items;
  }

  /** Returns the items. They contain characters that shells and programs often mishandle. */
  public List<String> lines() {
    List<String> oddities =
        List.of("", " two  blanks ", " it's \"quoted\"", " $HOME * {a,b}", " über\\n", " #;&|");
    return IntStream.range(0, items)
        .mapToObj(i -> number(i) + oddities.get(i % oddities.size()))
        .toList();
  }

  /** Returns the number with which an item begins, and which its result repeats. */
  static String number(int index) {
    return "%04d".formatted(index);
  }

  /** Returns true if the item fails until the user removes the cause. */
  private boolean bad(int index) {
    return fate == Fate.BAD && index % 7 == 3;
  }

  /** Returns how many items succeed without a repair. */
  public int succeeding() {
    return (int) IntStream.range(0, items).filter(index -> !bad(index)).count();
  }

  /** Returns the line that resumes a run with the command that it has printed. */
  public String resuming(Act.Resume resume) {
    return resume.wantsInput()
        ? input.before() + resume.command() + input.after() + output.after()
        : resume.command() + output.after();
  }

  /**
   * Returns the command line to type.
   *
   * @param again whether the line has been typed before
   */
  public String line(boolean again) {
    return input.before()
        + "gleaner run "
        + (named ? "--job " + JOB + " " : "")
        + (again && change.startsWith("-p") ? change : "-p " + workers + " ")
        // With -c 1, each slot gets its own worker process.
        + (items % 3 == 0 ? "-c 1 " : "")
        + "--drain %ds ".formatted(DRAIN_MILLIS / 1000)
        + (again && change.startsWith("--max") ? change : "--max-attempts 6 ")
        + (again && change.startsWith("--item") ? change : "")
        + "--retry-delay 100ms "
        + input.option()
        + (growing ? "--update " : "")
        + output.option()
        + style
        + "-- ./work %.3f %s {}".formatted(itemMillis / 1000.0, fate.word())
        + input.after()
        + output.after();
  }

  /** Returns true if the results must be in the order of the input. */
  boolean keepsOrder() {
    return style.startsWith("--keep-order");
  }

  private static <T> T one(Random random, T[] values) {
    return values[random.nextInt(values.length)];
  }
}
