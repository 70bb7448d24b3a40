package io.gleaner.ledger;

import io.gleaner.failure.GleanerException;
import java.util.Map;
import java.util.Optional;

/**
 * An installation of the Kubernetes manifests. Several may share servers, so a Job records in its
 * {@link LedgerSpec#parameters} which one has started it, and the record exists as soon as the Job
 * does.
 *
 * @param id tells equal namespaces of two clusters apart, or is empty if it is unknown
 * @param authority a sample of the certificate of the cluster's authority, or an empty text. It
 *     stands in for an unknown id. The id comes first, because a certificate can be renewed.
 */
public record Installation(String namespace, String id, String authority) {
  /** Returns the installation whose overlay has started this process, if one has. */
  public static Optional<Installation> of(Map<String, String> env) {
    return Optional.of(word(env, "GLEANER_OVERLAY_NAMESPACE"))
        .filter(namespace -> !namespace.isEmpty())
        .map(namespace ->
            new Installation(
                namespace,
                word(env, "GLEANER_OVERLAY_INSTALLATION"),
                word(env, "GLEANER_OVERLAY_AUTHORITY")));
  }

  /** Returns the installation that has started a Job, if one has. */
  public static Optional<Installation> of(LedgerSpec spec) {
    return LedgerParameters.of(spec).installation();
  }

  /** Returns whether another installation has started the Job with this spec. */
  public boolean isOther(LedgerSpec spec) {
    return describeOther(spec).isPresent();
  }

  /** Throws a configuration error if the Job is unfinished, and belongs to another installation. */
  public void requireOwnOrEnded(JobSnapshot job) {
    if (!job.ended()) {
      requireOwn(job.job().toString(), job.spec());
    }
  }

  /** Throws a configuration error if the Job belongs to another installation. */
  public void requireOwn(String job, LedgerSpec spec) {
    Optional<String> other = describeOther(spec);
    if (other.isPresent()) {
      throw GleanerException.configuration(
          "Job %s is unfinished, and belongs to %s, which uses the same servers. Use another JOB or other servers. If that installation no longer exists, run: gleaner cancel %1$s"
              .formatted(job, other.get()));
    }
  }

  /** Returns the notice that another installation has run an ended Job, if one has. */
  public Optional<String> notice(JobSnapshot job) {
    return describeOther(job.spec())
        .map(other ->
            "job %s was last run by %s, which uses the same servers. To keep their Jobs apart, use another JOB or other servers."
                .formatted(job.job(), other));
  }

  /** Returns the spec with this installation as the one that has started the Job. */
  public LedgerSpec recordIn(LedgerSpec spec) {
    return spec.withParameters(LedgerParameters.of(spec).withInstallation(this).text());
  }

  private Optional<String> describeOther(LedgerSpec spec) {
    return of(spec)
        .filter(this::differsFrom)
        .map(other ->
            "another installation, in the namespace "
                + other.namespace
                + (other.namespace.equals(namespace)
                    ? " of another cluster or with another volume"
                    : ""));
  }

  private boolean differsFrom(Installation other) {
    if (!namespace.equals(other.namespace)) {
      return true;
    }
    if (!id.isEmpty() && !other.id.isEmpty()) {
      return !id.equals(other.id);
    }
    return !authority.isEmpty() && !other.authority.isEmpty() && !authority.equals(other.authority);
  }

  private static String word(Map<String, String> env, String variable) {
    return env.getOrDefault(variable, "").replaceAll("[^\\w-]", "");
  }
}
