package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.LimitRangeItem;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.resources.MemorySize;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What the LimitRanges and ResourceQuotas of a namespace say about one resource, for a pod of one
 * container. Amounts are in the {@link Resource}'s unit, and 0 stands for an amount that is not
 * set.
 *
 * @param max the largest limit, or {@link #UNBOUNDED}
 * @param ratio how many times its request a limit may be, or infinity
 * @param requestQuota the most that all pods together may request, or {@link #UNBOUNDED}
 * @param limitQuota the largest sum of all pods' limits, or {@link #UNBOUNDED}
 */
record ResourceBounds(
    Resource resource,
    long min,
    long max,
    double ratio,
    long defaultRequest,
    long defaultLimit,
    long requestQuota,
    long limitQuota) {
  static final long UNBOUNDED = Long.MAX_VALUE;

  /** The scopes of a quota that all of Gleaner's pods are in. */
  private static final Set<String> OWN_SCOPES = Set.of("NotTerminating", "NotBestEffort");

  /** A resource that a quota can demand of every container. */
  enum Resource {
    /** Counted in thousandths of a core. */
    CPU("cpu", 3),
    /** Counted in bytes. */
    MEMORY("memory", 0);

    final String key;
    private final int decimals;

    Resource(String key, int decimals) {
      this.key = key;
      this.decimals = decimals;
    }

    /** Returns this resource's amount among a container's requests or limits, or 0 for none. */
    long in(Map<String, Quantity> quantities) {
      Quantity quantity = quantities.get(key);
      return quantity == null ? 0 : amount(quantity);
    }

    long amount(Quantity quantity) {
      BigDecimal units = quantity.getNumericalAmount().movePointRight(decimals);
      return units.setScale(0, RoundingMode.UP).min(BigDecimal.valueOf(UNBOUNDED)).longValue();
    }

    /** Returns an amount as a Kubernetes quantity. */
    String text(long amount) {
      if (this == CPU) {
        return amount % 1000 == 0 ? String.valueOf(amount / 1000) : amount + "m";
      }
      return amount % MemorySize.MIB == 0 ? amount / MemorySize.MIB + "Mi" : String.valueOf(amount);
    }
  }

  /** Combines the objects of a namespace. Where several set a bound, the strictest counts. */
  static ResourceBounds of(Resource resource, List<LimitRange> ranges, List<ResourceQuota> quotas) {
    List<LimitRangeItem> items =
        ranges.stream()
            .flatMap(range -> range.getSpec().getLimits().stream())
            .filter(item -> Set.of("Container", "Pod").contains(item.getType()))
            .toList();
    return new ResourceBounds(
        resource,
        amounts(resource, items, LimitRangeItem::getMin).max().orElse(0),
        amounts(resource, items, LimitRangeItem::getMax).min().orElse(UNBOUNDED),
        quantities(resource, items, LimitRangeItem::getMaxLimitRequestRatio)
            .mapToDouble(ratio -> ratio.getNumericalAmount().doubleValue())
            .min()
            .orElse(Double.POSITIVE_INFINITY),
        amounts(resource, items, LimitRangeItem::getDefaultRequest).min().orElse(0),
        amounts(resource, items, LimitRangeItem::getDefault).min().orElse(0),
        quota(resource, quotas, resource.key, "requests." + resource.key).orElse(UNBOUNDED),
        quota(resource, quotas, "limits." + resource.key).orElse(UNBOUNDED));
  }

  /** Returns the hard limits with these names in the quotas that apply to Gleaner's pods. */
  static Stream<Quantity> hardLimits(List<ResourceQuota> quotas, String... names) {
    return quotas.stream()
        .map(ResourceQuota::getSpec)
        .filter(spec -> spec.getScopeSelector() == null && OWN_SCOPES.containsAll(spec.getScopes()))
        .flatMap(spec -> Stream.of(names).map(spec.getHard()::get))
        .filter(Objects::nonNull);
  }

  /** Returns true if the namespace refuses a container that ends up without a limit. */
  boolean demandsLimit() {
    return limitQuota != UNBOUNDED || max != UNBOUNDED || Double.isFinite(ratio);
  }

  /** Returns the most that a container can have while another one exists. */
  long mostBeside(ResourceRequirements other) {
    return Math.min(
        max,
        Math.min(
            requestQuota - resource.in(other.getRequests()),
            limitQuota - resource.in(other.getLimits())));
  }

  /** Returns the smallest request that a container with this limit may have. */
  long leastRequest(long limit) {
    return Math.max(min, (long) Math.ceil(limit / ratio));
  }

  private static OptionalLong quota(
      Resource resource, List<ResourceQuota> quotas, String... names) {
    return hardLimits(quotas, names).mapToLong(resource::amount).min();
  }

  private static LongStream amounts(
      Resource resource,
      List<LimitRangeItem> items,
      Function<LimitRangeItem, Map<String, Quantity>> field) {
    return quantities(resource, items, field).mapToLong(resource::amount);
  }

  private static Stream<Quantity> quantities(
      Resource resource,
      List<LimitRangeItem> items,
      Function<LimitRangeItem, Map<String, Quantity>> field) {
    return items.stream().flatMap(item -> Stream.ofNullable(field.apply(item).get(resource.key)));
  }
}
