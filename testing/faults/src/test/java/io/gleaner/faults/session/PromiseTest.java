package io.gleaner.faults.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that each promise detects its violations and accepts correct sessions. */
class PromiseTest {
  private static final String LINE = "gleaner run";
  private static final List<String> ALL = List.of("0000", "0001", "0002", "0003");
  private static final Trouble CTRL_C =
      new Trouble(Trouble.Kind.CTRL_C, Trouble.Moment.STARTING, 0);

  @Test
  void a_session_that_went_well_is_not_objected_to() {
    assertThat(found(session(Output.OVERWRITTEN, interrupted(900, 5_000), complete(ALL, ALL))))
        .isEmpty();
  }

  @Test
  void exit_0_before_all_is_done_is_a_violation() {
    assertThat(found(session(Output.OVERWRITTEN, complete(ALL.subList(0, 3), ALL.subList(0, 3)))))
        .containsExactly("exit 0 with 3 of 4 items done, without 0003: gleaner run");
  }

  @Test
  void what_is_done_again_after_the_end_is_a_violation() {
    assertThat(found(session(Output.OVERWRITTEN, complete(ALL, ALL), complete(ALL, ALL))))
        .containsExactly("4 items were done again: gleaner run");
  }

  @Test
  void a_result_that_is_missing_or_there_twice_is_a_violation() {
    List<String> written = List.of("0000", "0001", "0001", "0003");
    assertThat(found(session(Output.APPENDED, complete(ALL, written))))
        .containsExactly("the result of 0001 is there 2 times", "the result of 0002 is missing");
  }

  @Test
  void a_terminal_sees_each_result_once_over_all_runs() {
    Act last = act(0, List.of(), 1_000, List.of("0001", "0002", "0003"), List.of(), ALL);
    assertThat(found(session(Output.TERMINAL, shown("0000"), last))).isEmpty();
    assertThat(found(session(Output.TERMINAL, shown("0001"), last)))
        .containsExactly("the result of 0000 is missing", "the result of 0001 is there 2 times");
  }

  @Test
  void a_failure_that_a_later_success_leaves_standing_is_a_violation() {
    List<Act.ResultLine> lines = new ArrayList<>(lines(ALL));
    lines.add(0, new Act.ResultLine("0002", "retried"));
    assertThat(found(session(Output.RESULTS, act(0, List.of(), 1_000, List.of(), lines, ALL))))
        .isEmpty();
    lines.set(0, new Act.ResultLine("0002", "failed"));
    assertThat(found(session(Output.RESULTS, act(0, List.of(), 1_000, List.of(), lines, ALL))))
        .containsExactly("0002 is done, and its failure still counts");
  }

  @Test
  void an_answer_that_comes_late_is_a_violation_unless_it_waited_for_a_processor() {
    assertThat(found(session(Output.READER, interrupted(1_200, 5_000), complete(ALL, ALL))))
        .isEmpty();
    assertThat(found(session(Output.READER, interrupted(1_400, 8_000), complete(ALL, ALL))))
        .containsExactly(
            "answered 1400 ms after Ctrl-C, of which 300 ms waiting for a processor: gleaner run",
            "over 8000 ms after Ctrl-C, of which 300 ms waiting for a processor: gleaner run");
  }

  @Test
  void exit_codes_have_a_reason() {
    Act unasked = act(130, List.of(), 1_000, List.of(), List.of(), List.of());
    assertThat(found(session(Output.READER, unasked, complete(ALL, ALL))))
        .containsExactly("exit 130 after 'none': gleaner run");
    assertThat(found(session(Output.READER, interrupted(100, -1))))
        .containsExactly("it does not end: gleaner run");
  }

  @Test
  void what_stays_behind_is_a_violation() {
    Plan plan = plan(Output.OVERWRITTEN);
    Act last = complete(ALL, ALL);
    Session session =
        new Session(plan, List.of(last), List.of(), List.of("redis-server"), List.of("run-1"));
    assertThat(found(session))
        .containsExactly("it runs on: redis-server", "folders of Jobs that are over: [run-1]");
  }

  @Test
  void the_same_seed_makes_the_same_plan() {
    assertThat(Plan.of(7)).isEqualTo(Plan.of(7)).isNotEqualTo(Plan.of(8));
  }

  private static List<String> found(Session session) {
    return Promise.check(session).stream().map(Violation::sentence).toList();
  }

  private static Session session(Output output, Act... acts) {
    return new Session(plan(output), List.of(acts), List.of(), List.of(), List.of());
  }

  private static Plan plan(Output output) {
    return new Plan(
        Input.FILE,
        output,
        Fate.GOOD,
        false,
        ALL.size(),
        10,
        1,
        List.of(),
        false,
        "",
        "",
        false,
        false);
  }

  private static Act complete(List<String> done, List<String> written) {
    return act(0, List.of(), 1_000, List.of(), lines(written), done);
  }

  private static List<Act.ResultLine> lines(List<String> done) {
    return done.stream().map(number -> new Act.ResultLine(number, "done")).toList();
  }

  private static Act shown(String number) {
    Act.Interrupt interrupt = new Act.Interrupt(0, 100, 0);
    return act(130, List.of(interrupt), 1_000, List.of(number), List.of(), List.of(number));
  }

  private static Act interrupted(long answered, long ended) {
    return act(
        130, List.of(new Act.Interrupt(0, answered, 300)), ended, List.of(), List.of(), List.of());
  }

  private static Act act(
      int code,
      List<Act.Interrupt> interrupts,
      long ended,
      List<String> shown,
      List<Act.ResultLine> written,
      List<String> done) {
    Set<String> successes = new TreeSet<>(done);
    return new Act(
        LINE,
        interrupts.isEmpty() ? Trouble.NONE : CTRL_C,
        false,
        !interrupts.isEmpty(),
        0,
        ended < 0 ? OptionalInt.empty() : OptionalInt.of(code),
        interrupts,
        Optional.of(new Act.Resume(LINE, false)),
        ended,
        shown,
        Set.of(),
        written,
        done.size(),
        successes);
  }
}
