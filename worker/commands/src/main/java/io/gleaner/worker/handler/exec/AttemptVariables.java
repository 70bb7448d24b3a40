package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.Environment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The environment variables through which Gleaner describes an attempt to its program. */
record AttemptVariables(ExecSettings settings) {
  private static final String JOB = "GLEANER_JOB";
  private static final String INDEX = "GLEANER_ITEM_INDEX";
  private static final String ATTEMPT = "GLEANER_ATTEMPT";
  private static final String TOKEN = "GLEANER_FENCING_TOKEN";
  private static final String OUTPUT = "GLEANER_OUTPUT";
  private static final String WORKER = "GLEANER_WORKER";
  private static final String SLOT = "GLEANER_SLOT";
  private static final String MORE = "GLEANER_MORE";
  private static final String CHECKPOINT = "GLEANER_CHECKPOINT";

  /**
   * Returns the environment that programs inherit. It omits the secrets, and the per-item variables
   * that this process may have inherited from an outer Gleaner run.
   */
  Environment inherited() {
    Set<String> hidden = new HashSet<>(settings.secrets());
    hidden.addAll(List.of(JOB, INDEX, ATTEMPT, TOKEN, WORKER, SLOT, MORE, OUTPUT, CHECKPOINT));
    hidden.addAll(List.of(ItemVariables.CPUS, ItemVariables.MEMORY));
    return Environment.ofThisProcess().filter(name -> !hidden.contains(name));
  }

  /**
   * Returns the variables to set for a stream handler. They describe no item, because the program
   * handles many.
   */
  List<Bytes> ofStream(String job) {
    return List.of(variable(JOB, job), variable(WORKER, settings.worker()));
  }

  /**
   * Returns the variables that describe an attempt to its command, including the paths of the files
   * for found items and for --output.
   */
  List<Bytes> ofAttempt(Assignment assignment, String more, @Nullable Bytes output) {
    List<Bytes> variables =
        new ArrayList<>(
            List.of(
                variable(JOB, assignment.job()),
                variable(INDEX, Long.toString(assignment.index())),
                variable(ATTEMPT, Integer.toString(assignment.attempt())),
                variable(TOKEN, Long.toString(assignment.token())),
                variable(WORKER, settings.worker()),
                variable(SLOT, Integer.toString(assignment.slot())),
                variable(MORE, more)));
    if (output != null) {
      variables.add(Bytes.latin1(OUTPUT + "=" + output.latin1()));
    }
    if (assignment.checkpoint() != null) {
      variables.add(variable(CHECKPOINT, assignment.checkpoint().toString()));
    }
    return variables;
  }

  private static Bytes variable(String name, String value) {
    return Bytes.utf8(name + "=" + value);
  }
}
