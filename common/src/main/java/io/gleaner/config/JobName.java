package io.gleaner.config;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.OneLine;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The name of a Job: a DNS label, as Kubernetes demands of its names, so that one name serves as a
 * folder, a queue, a key of the ledger and a Kubernetes object.
 *
 * @param value 1 to 63 of a-z, 0-9 and '-', neither beginning nor ending with '-'
 */
public record JobName(String value) {
  private static final int LONGEST = 63;
  private static final Pattern UNCHOSEN = Pattern.compile("unnamed-[0-9a-f]{8}");
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?");

  /** A name that is not valid is a configuration error, whose sentence says what is wrong. */
  public JobName {
    refuseIf(value.isEmpty(), "A Job's name must not be empty.");
    if (value.length() > LONGEST) {
      throw GleanerException.configuration(
          "A Job's name has at most %s characters, but '%s'… has %s."
              .formatted(LONGEST, OneLine.of(value.substring(0, 20), LONGEST), value.length()));
    }
    refuseIf(
        !LABEL.matcher(value).matches(),
        ("The Job name '%s' is not valid: use lower-case letters a-z, digits and '-', "
                + "beginning and ending with a letter or digit (for example my-job-1).")
            .formatted(OneLine.of(value, LONGEST)));
  }

  /** Whether a Job can be called so. */
  public static boolean isValid(String text) {
    return text.length() <= LONGEST && LABEL.matcher(text).matches();
  }

  /** A new one, for a Job that nobody names: unlike what people choose, such as run-20260131. */
  public static JobName unchosen() {
    return new JobName("unnamed-" + UUID.randomUUID().toString().substring(0, 8));
  }

  /** Whether nobody has chosen it: then nobody comes back to the Job once it is complete. */
  public boolean isUnchosen() {
    return UNCHOSEN.matcher(value).matches();
  }

  @Override
  public String toString() {
    return value;
  }
}
