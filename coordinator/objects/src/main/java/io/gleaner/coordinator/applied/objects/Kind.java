package io.gleaner.coordinator.applied.objects;

import io.gleaner.notation.KubernetesWord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of objects, with the names that kubectl accepts for them. {@link #text} returns the
 * spelling used in a manifest.
 */
public enum Kind implements KubernetesWord {
  JOB("batch", "jobs", "job"),
  CRON_JOB("batch", "cronjobs", "cj"),
  /** Gleaner's own kind (gleaner.io/v1): a Job that runs a handler for each of its items. */
  WORK_QUEUE_JOB("gleaner.io", "workqueuejobs", "wqj"),
  /** A worker of a Job, which kubectl's users know as a pod. It can be listed but not applied. */
  WORKER("", "workers", "pod pods po"),
  CONFIG_MAP("", "configmaps", "cm"),
  SECRET("", "secrets", "secret");

  private final String group;
  private final String plural;
  private final String otherNames;

  Kind(String group, String plural, String otherNames) {
    this.group = group;
    this.plural = plural;
    this.otherNames = otherNames;
  }

  /** Returns the kinds that a manifest may contain. */
  public static Kind[] applied() {
    return new Kind[] {JOB, CRON_JOB, WORK_QUEUE_JOB, CONFIG_MAP, SECRET};
  }

  /** Returns true for ConfigMaps and Secrets, which hold data and run nothing. */
  public boolean holdsData() {
    return this == CONFIG_MAP || this == SECRET;
  }

  /** Returns the accepted values of {@code apiVersion}. Gleaner writes the first one. */
  public List<String> apiVersions() {
    if (holdsData()) {
      return List.of("v1");
    }
    return this == CRON_JOB ? List.of("batch/v1", "batch/v1beta1") : List.of(group + "/v1");
  }

  /** Returns the lower-case plural name, such as {@code cronjobs}. */
  public String plural() {
    return plural;
  }

  /**
   * Appends this kind's API group to a name, as in {@code cronjobs.batch}. A kind without a group
   * returns the name unchanged.
   */
  public String inGroup(String word) {
    return group.isEmpty() ? word : word + "." + group;
  }

  /** Returns the lower-case singular name, such as {@code cronjob}. */
  public String singular() {
    return text().toLowerCase(Locale.ROOT);
  }

  /**
   * Finds a kind by its singular, plural or short name, ignoring case. The name may include the API
   * group, as in {@code jobs.batch}.
   */
  public static Optional<Kind> named(String word) {
    String name = word.toLowerCase(Locale.ROOT);
    return Stream.of(values()).filter(kind -> kind.isNamed(name)).findFirst();
  }

  private boolean isNamed(String name) {
    return Stream.concat(Stream.of(plural, singular()), Stream.of(otherNames.split(" ", -1)))
        .anyMatch(known -> name.equals(known) || name.equals(inGroup(known)));
  }
}
