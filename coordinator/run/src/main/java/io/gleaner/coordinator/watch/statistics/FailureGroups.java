package io.gleaner.coordinator.watch.statistics;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Groups failures by their cause, for every place that sums them up. */
public final class FailureGroups {
  public static final int MAX_GROUPS = 20;

  /** A value stays in a heading if it has at most this many variants, and they repeat. */
  private static final int MAX_VARIANTS = 8;

  private static final int MIN_FAILURES_PER_VARIANT = 3;
  private static final int KINDS_OF_THE_REST = 3;

  /**
   * Failures with one cause.
   *
   * @param heading a line that is true of each member, with {@code {}} for what differs
   * @param members the failures, in the order in which they were given
   * @param isRest whether the group holds all the rarer causes, which its heading then sums up
   */
  public record Group<T>(String heading, List<T> members, boolean isRest) {}

  private FailureGroups() {}

  /**
   * Returns at most {@link #MAX_GROUPS} groups with different headings, the largest first and the
   * rest last. Each failure is in exactly one of them.
   */
  public static <T> List<Group<T>> of(List<T> failures, Function<T, FailureCause> causeOf) {
    Map<String, BitSet> kept = new HashMap<>();
    failures.stream()
        .map(causeOf)
        .collect(Collectors.groupingBy(FailureCause::shape))
        .forEach((shape, alike) -> kept.put(shape, valuesToKeep(alike)));
    Map<String, List<T>> byHeading = new LinkedHashMap<>();
    for (T failure : failures) {
      FailureCause cause = causeOf.apply(failure);
      String heading = cause.text(Objects.requireNonNull(kept.get(cause.shape()))::get);
      byHeading.computeIfAbsent(heading, _ -> new ArrayList<>()).add(failure);
    }
    List<Group<T>> all =
        byHeading.entrySet().stream()
            .map(it -> new Group<>(it.getKey(), it.getValue(), /* isRest= */ false))
            .sorted(Comparator.comparingInt(group -> -group.members().size()))
            .toList();
    if (all.size() <= MAX_GROUPS) {
      return all;
    }
    List<Group<T>> groups = new ArrayList<>(all.subList(0, MAX_GROUPS - 1));
    groups.add(rest(all.subList(MAX_GROUPS - 1, all.size()), causeOf));
    return List.copyOf(groups);
  }

  /** Returns the positions of the values that tell causes apart, rather than items. */
  private static BitSet valuesToKeep(List<FailureCause> alike) {
    int most = Math.clamp(alike.size() / MIN_FAILURES_PER_VARIANT, 1, MAX_VARIANTS);
    BitSet kept = new BitSet();
    for (int i = 0; i < alike.getFirst().values().size(); i++) {
      int position = i;
      long variants =
          alike.stream().map(it -> it.values().get(position)).distinct().limit(most + 1L).count();
      kept.set(position, variants <= most);
    }
    return kept;
  }

  private static <T> Group<T> rest(List<Group<T>> rare, Function<T, FailureCause> causeOf) {
    List<T> members = rare.stream().flatMap(group -> group.members().stream()).toList();
    Map<String, Long> kinds =
        members.stream()
            .map(failure -> causeOf.apply(failure).kind())
            .filter(kind -> !kind.isEmpty())
            .collect(
                Collectors.groupingBy(kind -> kind, LinkedHashMap::new, Collectors.counting()));
    String commonest =
        kinds.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(KINDS_OF_THE_REST)
            .map(kind -> String.format(Locale.US, "%,d × %s", kind.getValue(), kind.getKey()))
            .collect(Collectors.joining(", "));
    int largest = rare.getFirst().members().size();
    String heading =
        String.format(
            Locale.US,
            "%,d other causes with %s each%s",
            rare.size(),
            largest == 1 ? "one item" : String.format(Locale.US, "up to %,d items", largest),
            commonest.isEmpty() ? "" : ": " + commonest);
    return new Group<>(heading, members, /* isRest= */ true);
  }
}
