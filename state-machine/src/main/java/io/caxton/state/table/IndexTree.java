package io.caxton.state.table;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * A copy-on-write B+ tree of byte keys. One thread writes, and {@link #freeze} gives readers a root
 * in constant time. Nodes are not rebalanced after removals, because each flush starts a new tree.
 */
final class IndexTree<T> {
  private static final int FANOUT = 32;

  record Entry<T>(byte[] key, T value) {}

  /** In an inner node, key i is a lower bound of child i; key 0 is not used. */
  static final class Node<T> {
    private final long generation;
    private final boolean leaf;
    private byte[][] keys = {};
    private Object[] slots = {};
    private int size;

    private Node(long generation, boolean leaf) {
      this.generation = generation;
      this.leaf = leaf;
    }

    /** The first entry at or after the key, or null. */
    Entry<T> ceiling(byte[] key) {
      for (int i = search(key); i < size; i++) {
        Entry<T> found = leaf ? entry(i) : child(i).ceiling(key);
        if (found != null) {
          return found;
        }
      }
      return null;
    }

    /** The last entry before the key, or null. */
    Entry<T> lower(byte[] key) {
      for (int i = search(key) - (leaf ? 1 : 0); i >= 0; i--) {
        Entry<T> found = leaf ? entry(i) : child(i).lower(key);
        if (found != null) {
          return found;
        }
      }
      return null;
    }

    void forEach(Consumer<Entry<T>> visitor) {
      for (int i = 0; i < size; i++) {
        if (leaf) {
          visitor.accept(entry(i));
        } else {
          child(i).forEach(visitor);
        }
      }
    }

    /** The slot in which the key belongs. */
    private int search(byte[] key) {
      int low = leaf ? 0 : 1;
      int high = size;
      // Queues add at one end and remove at the other, so both ends are tried first.
      for (int probe = 0; low < high; probe++) {
        int middle = probe == 0 ? high - 1 : probe == 1 ? low : (low + high) >>> 1;
        int order = IndexKey.compare(keys[middle], key);
        if (order == 0) {
          return middle;
        }
        if (order < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return leaf ? low : low - 1;
    }

    private boolean hasAt(int slot, byte[] key) {
      return slot < size && Arrays.equals(keys[slot], key);
    }

    @SuppressWarnings("unchecked")
    private Entry<T> entry(int slot) {
      return new Entry<>(keys[slot], (T) slots[slot]);
    }

    @SuppressWarnings("unchecked")
    private Node<T> child(int slot) {
      return (Node<T>) slots[slot];
    }

    private void insert(int slot, byte[] key, Object value) {
      System.arraycopy(keys, slot, keys, slot + 1, size - slot);
      System.arraycopy(slots, slot, slots, slot + 1, size - slot);
      keys[slot] = key;
      slots[slot] = value;
      size++;
    }

    private void delete(int slot) {
      System.arraycopy(keys, slot + 1, keys, slot, size - slot - 1);
      System.arraycopy(slots, slot + 1, slots, slot, size - slot - 1);
      size--;
      keys[size] = null;
      slots[size] = null;
    }

    private void truncate(int newSize) {
      Arrays.fill(keys, newSize, size, null);
      Arrays.fill(slots, newSize, size, null);
      size = newSize;
    }
  }

  // Nodes of earlier generations may be shared with readers.
  private long generation = 1;
  private Node<T> root = new Node<>(0, true);

  Entry<T> ceiling(byte[] key) {
    return root.ceiling(key);
  }

  Node<T> freeze() {
    generation++;
    return root;
  }

  void add(byte[] key, T value) {
    root = writable(root);
    Node<T> split = add(root, key, value);
    if (split != null) {
      Node<T> parent = writable(new Node<>(0, false));
      parent.insert(0, null, root);
      parent.insert(1, split.keys[0], split);
      root = parent;
    }
  }

  /** Returns the node's upper part if it had to be split. */
  private Node<T> add(Node<T> node, byte[] key, T value) {
    int slot = node.search(key);
    if (!node.leaf) {
      Node<T> split = add(writableChild(node, slot), key, value);
      if (split != null) {
        node.insert(slot + 1, split.keys[0], split);
      }
    } else if (node.hasAt(slot, key)) {
      throw new IllegalStateException(
          "two rows have the index key " + HexFormat.of().formatHex(key));
    } else {
      node.insert(slot, key, value);
    }
    if (node.size < FANOUT) {
      return null;
    }
    // Appending leaves nodes nearly full.
    int kept = slot >= FANOUT - 2 ? FANOUT - 2 : FANOUT / 2;
    Node<T> upper = copy(node, kept);
    node.truncate(kept);
    return upper;
  }

  void remove(byte[] key) {
    root = writable(root);
    remove(root, key);
    while (!root.leaf && root.size == 1) {
      root = root.child(0);
    }
  }

  private void remove(Node<T> node, byte[] key) {
    int slot = node.search(key);
    if (!node.leaf) {
      remove(writableChild(node, slot), key);
    } else if (!node.hasAt(slot, key)) {
      throw new IllegalStateException("no row has the index key " + HexFormat.of().formatHex(key));
    }
    if (node.leaf || node.child(slot).size == 0) {
      node.delete(slot);
    }
  }

  private Node<T> writableChild(Node<T> parent, int slot) {
    if (parent.child(slot).generation != generation) {
      parent.slots[slot] = copy(parent.child(slot), 0);
    }
    return parent.child(slot);
  }

  private Node<T> writable(Node<T> node) {
    return node.generation == generation ? node : copy(node, 0);
  }

  private Node<T> copy(Node<T> node, int from) {
    Node<T> copy = new Node<>(generation, node.leaf);
    copy.keys = Arrays.copyOfRange(node.keys, from, from + FANOUT);
    copy.slots = Arrays.copyOfRange(node.slots, from, from + FANOUT);
    copy.size = node.size - from;
    return copy;
  }
}
