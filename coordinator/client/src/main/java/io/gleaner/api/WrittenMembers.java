package io.gleaner.api;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Knows which members a mapper writes for each class. One that is written but not read, such as
 * that of a computed getter, is no sign of a newer version. This class is thread-safe.
 */
final class WrittenMembers {
  private final Function<Class<?>, Set<String>> lookUp;
  private final Map<Class<?>, Set<String>> names = new ConcurrentHashMap<>();
  private final Map<Class<?>, Class<?>> products = new ConcurrentHashMap<>();

  WrittenMembers(Function<Class<?>, Set<String>> lookUp) {
    this.lookUp = lookUp;
  }

  /** Records that a class is read through a builder. */
  void addBuilder(Class<?> builder, Class<?> product) {
    products.put(builder, product);
  }

  /** Takes the object that is being read, its builder, or the class of either. */
  boolean contains(Object beanOrClass, String name) {
    Class<?> type = beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass();
    return names.computeIfAbsent(products.getOrDefault(type, type), lookUp).contains(name);
  }
}
