package io.gleaner.coordinator.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RerunDecisionTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a repeated run resumes                       | RESUME             |
          also after the end                           | RESUME             | ENDED COMPLETE
          a requeued batch job leaves a cancellation alone | STAY_CANCELLED     | UPDATE ENDED CANCELLED_IN_QUEUE
          an update waits for the lead                 | TAKE_LEAD          | UPDATE
          an update compares results                   | REVISE             | UPDATE LEADS
          so does a refresh that redoes all            | REVISE             | REFRESH REDO_ALL LEADS
          a typed update looks for the stored list     | FIND_STORED_LIST   | UPDATE TYPED LEADS
          and resumes it                               | RESUME_STORED_LIST | UPDATE TYPED LEADS LIST_STORED
          unless there is none                         | REVISE             | UPDATE TYPED LEADS LIST_NOT_STORED
          or the Job has ended                         | REVISE             | UPDATE TYPED LEADS ENDED
          a refresh finds the stored list itself       | REVISE             | REFRESH TYPED LEADS
          times do not matter before the end           | RESUME             | COMPARES_TIMES
          times are compared after the end             | COMPARE_TIMES      | COMPARES_TIMES COMPLETE LEADS
          current outputs are kept                     | RESUME             | COMPARES_TIMES COMPLETE LEADS UP_TO_DATE
          old outputs are made again                   | REVISE             | COMPARES_TIMES COMPLETE LEADS OUTDATED
          an updated Job is always compared            | REVISE             | COMPARES_TIMES UPDATED LEADS
          results cannot be dropped later              | REFUSE_OTHER_RESULTS | UPDATE WANTS_NO_RESULTS LEADS
          or be wanted later                           | REFUSE_OTHER_RESULTS | UPDATE KEEPS_NO_RESULTS LEADS
          without results the list is compared         | COMPARE_LIST       | UPDATE WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS
          the same list is retried                     | RETRY              | UPDATE WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS SAME_LIST
          another list is refused                      | REFUSE_OTHER_LIST  | UPDATE WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS OTHER_LIST
          a redo waits for the lead                    | TAKE_LEAD          | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS
          a redo replaces an ordinary Job              | START_ANEW         | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS
          and a redo that has ended                    | START_ANEW         | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO ENDED
          and a redo of other work                     | START_ANEW         | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO OTHER_SETTINGS
          and a redo of another list                   | START_ANEW         | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO REREADABLE OTHER_LIST
          an unfinished redo is continued              | CONTINUE_REDO      | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO REREADABLE SAME_LIST
          a pipe is compared later                     | CONTINUE_REDO      | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO
          a run continues a reopened redo              | CONTINUE_REDO      | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO REOPENED
          a replica joins the redo that it waited for  | CONTINUE_REDO      | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO ENDED WAS_RUNNING
          unless that was cancelled                    | START_ANEW         | REDO_ALL WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS REDO ENDED WAS_RUNNING ABANDONED
          the log is asked before the lead             | DECIDE_ROUND       | MESSAGES UPDATE
          an unfinished round is resumed               | RESUME             | MESSAGES UPDATE ROUND_KEEPS_JOB
          a new round is an update                     | REVISE             | MESSAGES UPDATE ROUND_REPLACES_JOB LEADS
          """)
  void aRun(String rule, RerunDecision decision, @Nullable String facts) {
    assertThat(RerunDecision.of(parse(facts))).as(rule).isEqualTo(decision);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a fill always waits for the lead             | TAKE_LEAD          |
          a repeated fill resumes                      | RESUME             | LEADS
          a redo under workers is refused at once      | REFUSE_WORKERS     | REDO_ALL HAS_WORKERS
          unless they work on a redo                   | TAKE_LEAD          | REDO_ALL HAS_WORKERS REDO
          or the Job has ended                         | TAKE_LEAD          | REDO_ALL HAS_WORKERS ENDED
          a redo replaces an ordinary Job              | START_ANEW         | REDO_ALL LEADS
          and a redo that has ended                    | START_ANEW         | REDO_ALL LEADS REDO ENDED
          and a reopened redo                          | START_ANEW         | REDO_ALL LEADS REDO REOPENED
          and a cancelled redo                         | START_ANEW         | REDO_ALL LEADS REDO ENDED ABANDONED WAS_RUNNING
          and a redo of another list                   | START_ANEW         | REDO_ALL LEADS REDO OTHER_LIST
          an unfinished redo is continued              | CONTINUE_REDO      | REDO_ALL LEADS REDO SAME_LIST
          also without a list                          | RESUME_STORED_LIST | REDO_ALL LEADS REDO LEFT_OUT LIST_STORED
          a replica joins the redo that it waited for  | CONTINUE_REDO      | REDO_ALL LEADS REDO ENDED WAS_RUNNING SAME_LIST
          a follower delivers the end of a redo        | CONTINUE_REDO      | REDO_ALL FOLLOW LEADS REDO ENDED UNDELIVERED SAME_LIST
          another fill does not                        | START_ANEW         | REDO_ALL LEADS REDO ENDED UNDELIVERED
          a killed update of a redo is repeated        | REVISE             | REDO_ALL UPDATE LEADS REDO ENDED ENDED_BY_UPDATE
          only by an update                            | START_ANEW         | REDO_ALL LEADS REDO ENDED ENDED_BY_UPDATE WAS_RUNNING
          an update compares results                   | REVISE             | UPDATE LEADS SEALED HAS_WORKERS
          a typed update resumes the stored list       | RESUME_STORED_LIST | UPDATE TYPED LEADS LIST_STORED
          an update without a list does not            | REVISE             | UPDATE LEFT_OUT LEADS
          waiting workers get the rest of their list   | RETRY_AND_FILL     | UPDATE LEADS HAS_WORKERS SAME_LIST
          and no other list                            | REFUSE_WORKERS     | UPDATE LEADS HAS_WORKERS OTHER_LIST
          an unsealed update is planned again          | REVISE             | UPDATE LEADS HAS_WORKERS UPDATED
          without results the same list is retried     | RETRY              | UPDATE WANTS_NO_RESULTS KEEPS_NO_RESULTS LEADS SAME_LIST
          the log is asked under the lead              | DECIDE_ROUND       | MESSAGES LEADS
          an unfinished round is resumed               | RESUME             | MESSAGES UPDATE LEADS ROUND_KEEPS_JOB
          a new round is an update                     | REVISE             | MESSAGES UPDATE LEADS ENDED ROUND_REPLACES_JOB
          a redo runs the whole log                    | START_ANEW         | MESSAGES REDO_ALL LEADS ROUND_REPLACES_JOB
          an unfinished redo of messages is continued  | CONTINUE_REDO      | MESSAGES REDO_ALL LEADS REDO
          """)
  void aFill(String rule, RerunDecision decision, @Nullable String facts) {
    assertThat(RerunDecision.of(parse(facts, RerunFact.FILL))).as(rule).isEqualTo(decision);
  }

  private static Set<RerunFact> parse(@Nullable String words, RerunFact... more) {
    Set<RerunFact> facts = new HashSet<>(List.of(more));
    if (words != null) {
      Stream.of(words.split(" ", -1)).map(RerunFact::valueOf).forEach(facts::add);
    }
    return facts;
  }
}
