package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.spi.JobRequest;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

record Program(Map<String, String> env, Notices notices) implements Caller {
  /** Returns what finds the Jobs of the program that has made this request. */
  static JobLocator locator(JobRequest request) {
    Optional<Endpoints> configured =
        Optional.ofNullable(request.servers()).or(() -> Endpoints.find(Map.of(), request.env()));
    return new JobLocator(
        new Program(request.env(), Notices.to(request.onNotice())), configured, Duration.ZERO);
  }

  @Override
  public FrontEnd frontEnd() {
    return FrontEnd.JAVA;
  }

  @Override
  public void say(String sentence) {
    notices.say(sentence);
  }
}
