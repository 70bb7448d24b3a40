package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonValue;
import io.gleaner.coordinator.replica.PatternWorker;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a client's worker at one moment, for example for a health check. It is immutable,
 * and Jackson 2 and 3 write it as a JSON object with one member for each accessor.
 */
public final class WorkerState {
  /** What a worker is doing. */
  public enum Phase {
    /**
     * It has not reached RabbitMQ or Redis, has lost one of them, or recovers from an error of its
     * own, such as a full heap. It keeps trying.
     */
    DISCONNECTED,
    /** It is connected, and no Job is in its turn. */
    IDLE,
    /** It is connected, and serves at least one Job. */
    WORKING,
    /** It is being closed, or has been closed. */
    STOPPED
  }

  private final Phase phase;
  private final String problem;
  private final List<String> jobs;
  private final SortedMap<String, Standstill> standstills;

  private WorkerState(
      Phase phase, String problem, List<String> jobs, SortedMap<String, Standstill> standstills) {
    this.phase = phase;
    this.problem = problem;
    this.jobs = jobs;
    this.standstills = Collections.unmodifiableSortedMap(standstills);
  }

  static WorkerState of(PatternWorker worker) {
    String problem = worker.isClosing() ? "" : worker.problem();
    List<String> jobs = worker.served();
    SortedMap<String, Standstill> standstills = new TreeMap<>();
    worker.standstills().forEach((job, it) -> standstills.put(job, new Standstill(it)));
    Phase connected = jobs.isEmpty() ? Phase.IDLE : Phase.WORKING;
    Phase running = problem.isEmpty() ? connected : Phase.DISCONNECTED;
    return new WorkerState(
        worker.isClosing() ? Phase.STOPPED : running, problem, jobs, standstills);
  }

  /**
   * Returns what the worker is doing.
   *
   * @return the phase
   */
  public Phase phase() {
    return phase;
  }

  /**
   * Returns why the worker is disconnected. The text contains no password.
   *
   * @return a sentence, or an empty string in any other phase
   */
  public String problem() {
    return problem;
  }

  /**
   * Returns the Jobs that are in their turn at this worker.
   *
   * @return their names
   */
  public List<String> jobs() {
    return jobs;
  }

  /**
   * Returns the Jobs of which this worker could start no item for ten seconds or more, if the cause
   * is known, and those of which it runs only handlers that ignore their interrupt.
   *
   * @return the cause for each Job's name
   */
  public Map<String, Standstill> standstills() {
    return standstills;
  }

  @JsonValue
  Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("phase", phase.name());
    json.put("problem", problem);
    json.put("jobs", jobs);
    json.put("standstills", standstills);
    return json;
  }

  @Override
  public String toString() {
    return phase + (problem.isEmpty() ? "" : ": " + problem) + (jobs.isEmpty() ? "" : " " + jobs);
  }
}
