package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonValue;
import io.gleaner.endpoint.ServerUri;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What {@link GleanerClient#checkServers} has found out about one server. It is immutable and
 * contains no password. Jackson 2 and 3 write it as a JSON object with one member for each
 * accessor.
 */
public final class ServerState {
  private final String role;
  private final String address;
  private final String problem;

  ServerState(String role, ServerUri server, String problem) {
    this.role = role;
    this.address = server.toString();
    this.problem = problem;
  }

  /**
   * Returns what the server is used for.
   *
   * @return {@code broker} or {@code ledger}
   */
  public String role() {
    return role;
  }

  /**
   * Returns where the server is.
   *
   * @return the hosts and ports of its URI
   */
  public String address() {
    return address;
  }

  /**
   * Returns why the client cannot use the server.
   *
   * @return a sentence, or an empty string if the server works
   */
  public String problem() {
    return problem;
  }

  @JsonValue
  Map<String, String> toJson() {
    Map<String, String> json = new LinkedHashMap<>();
    json.put("role", role);
    json.put("address", address);
    json.put("problem", problem);
    return json;
  }

  @Override
  public String toString() {
    return role + " " + address + (problem.isEmpty() ? "" : ": " + problem);
  }
}
