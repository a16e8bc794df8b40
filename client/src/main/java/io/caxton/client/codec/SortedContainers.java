package io.caxton.client.codec;

import com.google.common.collect.Comparators;
import com.google.common.collect.Ordering;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;

/** Handles the comparators of collections and maps, which JSON does not store. */
@SuppressWarnings("unchecked")
final class SortedContainers {
  private SortedContainers() {}

  /** Returns null if the container is not sorted. */
  static Comparator<?> orderOf(Object container) {
    return switch (container) {
      case SortedSet<?> set -> orNatural(set.comparator());
      case SortedMap<?, ?> map -> orNatural(map.comparator());
      case PriorityQueue<?> queue -> orNatural(queue.comparator());
      case PriorityBlockingQueue<?> queue -> orNatural(queue.comparator());
      default -> null;
    };
  }

  private static Comparator<?> orNatural(Comparator<?> order) {
    return order == null || order.equals(Ordering.natural()) ? Comparator.naturalOrder() : order;
  }

  /** Whether another comparator puts a sorted container's elements in the same order. */
  static boolean agree(Object container, Comparator<?> other) {
    List<Object> items =
        new ArrayList<>(
            container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container);
    items.sort((Comparator<Object>) orderOf(container));
    return Comparators.isInOrder(items, (Comparator<Object>) other);
  }

  /** Gives a decoded container the ordering that the field's initializer chose. */
  static Object orderedLike(Object initial, Object decoded) {
    if (initial == null || decoded == null || !initial.getClass().getName().startsWith("java.")) {
      return decoded;
    }
    return switch (initial) {
      case TreeSet<?> set -> fill(new TreeSet<>(set.comparator()), decoded);
      case PriorityQueue<?> queue -> fill(new PriorityQueue<>(queue.comparator()), decoded);
      case TreeMap<?, ?> map when decoded instanceof Map<?, ?> entries -> {
        Map<Object, Object> ordered = new TreeMap<>((Comparator<Object>) map.comparator());
        ordered.putAll(entries);
        yield ordered;
      }
      default -> decoded;
    };
  }

  private static Object fill(Collection<?> empty, Object decoded) {
    if (!(decoded instanceof Collection<?> items)) {
      return decoded;
    }
    ((Collection<Object>) empty).addAll(items);
    return empty;
  }
}
