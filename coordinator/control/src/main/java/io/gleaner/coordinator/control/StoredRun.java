package io.gleaner.coordinator.control;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.item.Bytes;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a Job's last run was started, kept in its state folder so that the run can be started again.
 * It holds neither the passwords of servers nor the environment.
 *
 * @param uid the Job's uid, so that a later Job of the same name never gets this command
 * @param folder the run's working folder
 * @param arguments the arguments after {@code run}; empty if there is an {@code obstacle}
 * @param servers the environment variables that locate the configured servers, as far as they hold
 *     no password
 * @param input the file that standard input came from, {@link #PIPE} if the items were piped in, or
 *     empty if the arguments name the items
 * @param output the file to which standard output took the results, or empty
 * @param obstacle a clause that says why the run cannot be repeated, or empty if it can
 */
public record StoredRun(
    String uid,
    String folder,
    List<Bytes> arguments,
    Map<String, String> servers,
    String input,
    String output,
    String obstacle) {
  /** The {@link #input} of a run whose items came from a pipe or a terminal. */
  public static final String PIPE = "-";

  private static final String FILE = StateEntry.STORED_RUN.fileName();

  /** Returns the stored run, or empty if there is none or it is damaged. */
  public static Optional<StoredRun> read(StateFolder folder) {
    return folder.note(FILE).flatMap(StoredRun::parse);
  }

  /** Returns the stored run if it belongs to the Job with this uid. */
  public static Optional<StoredRun> read(StateFolder folder, String uid) {
    return read(folder).filter(run -> run.uid.equals(uid));
  }

  private static Optional<StoredRun> parse(String text) {
    JsonNode json;
    try {
      json = new JsonMapper().readTree(text);
    } catch (JacksonException e) {
      return Optional.empty();
    }
    List<Bytes> arguments = new ArrayList<>();
    json.path("arguments").forEach(word -> arguments.add(Bytes.latin1(word.asText())));
    Map<String, String> servers = new TreeMap<>();
    JsonNode variables = json.path("servers");
    variables
        .fieldNames()
        .forEachRemaining(name -> servers.put(name, variables.path(name).asText()));
    return Optional.of(
        new StoredRun(
            json.path("uid").asText(),
            json.path("folder").asText(),
            arguments,
            servers,
            json.path("input").asText(),
            json.path("output").asText(),
            json.path("obstacle").asText()));
  }

  /** Returns whether the run was started with {@code --refresh}. */
  public boolean refreshes() {
    return arguments.stream()
        .takeWhile(word -> !word.equals(Bytes.utf8("--")))
        .anyMatch(word -> word.equals(Bytes.utf8("--refresh")));
  }

  /** Stores this run in place of any earlier one. */
  public void write(StateFolder to) {
    // Every run writes this, and a streaming writer starts much faster than a mapper.
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartObject();
      json.writeStringField("uid", uid);
      json.writeStringField("folder", folder);
      // Each character stands for one byte, because an argument need not be valid text.
      json.writeArrayFieldStart("arguments");
      for (Bytes word : arguments) {
        json.writeString(word.latin1());
      }
      json.writeEndArray();
      json.writeObjectFieldStart("servers");
      for (Map.Entry<String, String> variable : servers.entrySet()) {
        json.writeStringField(variable.getKey(), variable.getValue());
      }
      json.writeEndObject();
      json.writeStringField("input", input);
      json.writeStringField("output", output);
      json.writeStringField("obstacle", obstacle);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    to.write(FILE, text + "\n");
  }
}
