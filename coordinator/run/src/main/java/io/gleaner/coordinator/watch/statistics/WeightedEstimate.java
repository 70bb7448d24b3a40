package io.gleaner.coordinator.watch.statistics;

import java.util.BitSet;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Estimates the time that a Job has left from the weights of its items. It learns from finished
 * items how a duration follows from a weight. Not thread-safe.
 */
public final class WeightedEstimate {
  private final long count;
  private final LongToDoubleFunction weights;
  private final boolean seconds;
  private final double totalWeight;
  private BitSet ended = new BitSet();
  private double endedWeight;

  // The sums for a least-squares fit of the finished items' durations to their weights.
  private long samples;
  private double sumOfWeights;
  private double sumOfMillis;
  private double sumOfSquares;
  private double sumOfProducts;
  private double lightestSample = Double.POSITIVE_INFINITY;

  /**
   * Creates an estimate for a list of {@code count} items.
   *
   * @param weights returns the weight of an index below {@code count}
   * @param seconds whether the weights are durations, which are trusted until an item has finished
   */
  public WeightedEstimate(long count, LongToDoubleFunction weights, boolean seconds) {
    this.count = count;
    this.weights = weights;
    this.seconds = seconds;
    this.totalWeight = LongStream.range(0, count).mapToDouble(weights).sum();
  }

  /** Records how long an item took to succeed. */
  public void finished(long index, long millis) {
    double weight = weight(index);
    samples++;
    sumOfWeights += weight;
    sumOfMillis += (double) millis;
    sumOfSquares += weight * weight;
    sumOfProducts += weight * millis;
    lightestSample = Math.min(lightestSample, weight);
  }

  /** Takes over the set of all items that have ended. A retry removes items from it. */
  public void setEnded(BitSet now) {
    ended.xor(now);
    endedWeight +=
        ended.stream().mapToDouble(index -> now.get(index) ? weight(index) : -weight(index)).sum();
    ended = now;
  }

  /**
   * Returns the milliseconds left, or 0 if they cannot be estimated.
   *
   * @param total the number of items, including those that other items have added
   * @param running how many milliseconds each running item has run, by its index
   * @param slots how many items run at once
   */
  public long millisLeft(long total, Map<Long, Long> running, long slots) {
    long open = total - ended.cardinality();
    if (open <= 0 || slots == 0) {
      return 0;
    }
    double openWeight = Math.max(0, total * meanWeight() - endedWeight);
    Line line = fit(openWeight / open);
    double work = open * line.millisAt(openWeight / open);
    double longest = 0;
    for (Map.Entry<Long, Long> item : running.entrySet()) {
      double expected = line.millisAt(weight(item.getKey()));
      work -= Math.min(expected, item.getValue().doubleValue());
      longest = Math.max(longest, expected - item.getValue());
    }
    return Math.round(Math.max(longest, work / slots));
  }

  private Line fit(double meanOpenWeight) {
    if (samples == 0) {
      return new Line(0, seconds ? 1000 : 0);
    }
    Line constant = new Line(sumOfMillis / samples, 0);
    if (sumOfWeights == 0) {
      return constant;
    }
    Line proportional = new Line(0, sumOfMillis / sumOfWeights);
    double variance = sumOfSquares - sumOfWeights * sumOfWeights / samples;
    // Items of about one weight, or far heavier than the rest, do not show the fixed cost of an
    // item.
    if (variance < sumOfSquares / 100 || lightestSample > 2 * meanOpenWeight) {
      return proportional;
    }
    double slope = (sumOfProducts - sumOfWeights * sumOfMillis / samples) / variance;
    if (slope < 0) {
      return constant;
    }
    double fixed = (sumOfMillis - slope * sumOfWeights) / samples;
    return fixed < 0 ? proportional : new Line(fixed, slope);
  }

  /** An item that another item has added counts as an average one. */
  private double weight(long index) {
    return index < count ? weights.applyAsDouble(index) : meanWeight();
  }

  private double meanWeight() {
    return totalWeight / Math.max(1, count);
  }

  private record Line(double fixedMillis, double millisPerWeight) {
    double millisAt(double weight) {
      return fixedMillis + millisPerWeight * weight;
    }
  }
}
