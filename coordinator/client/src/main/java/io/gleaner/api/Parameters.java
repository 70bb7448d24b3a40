package io.gleaner.api;

import io.gleaner.item.Bytes;
import java.io.IOException;

/** The parameters of one Job, as its handles, summaries and contexts give them. */
interface Parameters {
  /** Throws as {@link Job#parameters} documents. */
  <T> T as(Class<T> type);

  /** Returns the parameters that the ledger has stored, which are no bytes if there are none. */
  static Parameters stored(String job, Bytes text, Json json) {
    return text.size() == 0 ? none(job) : new Stored(job, text, json);
  }

  static Parameters none(String job) {
    return new Missing(
        "Job %s has no parameters: give them with parameters() when it is submitted."
            .formatted(job));
  }

  static Parameters unread(String job) {
    return new Missing(
        "This summary does not have the parameters of Job %1$s: call GleanerClient.find(\"%1$s\")."
            .formatted(job));
  }

  /** Parameters that are JSON. */
  record Stored(String job, Bytes text, Json json) implements Parameters {
    @Override
    @SuppressWarnings("UnusedException") // The cause may quote values, which no log may have.
    public <T> T as(Class<T> type) {
      try {
        return json.read(text, type);
      } catch (IOException e) {
        throw new IllegalArgumentException(
            "The parameters of Job %s %s".formatted(job, e.getMessage()));
      }
    }
  }

  /** The object that a unit test has given. */
  record Given(Object value) implements Parameters {
    @Override
    public <T> T as(Class<T> type) {
      return type.cast(value);
    }
  }

  /** Parameters that are not at hand. */
  record Missing(String why) implements Parameters {
    @Override
    public <T> T as(Class<T> type) {
      throw new IllegalStateException(why);
    }
  }
}
