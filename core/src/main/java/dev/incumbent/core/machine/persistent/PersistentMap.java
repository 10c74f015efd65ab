package dev.incumbent.core.machine.persistent;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. An update returns a new map that shares all but O(log n) nodes with the
 * original.
 *
 * <p>Find, put and remove take O(log n) comparisons, and iteration can start at any key in O(log
 * n). Each entry costs one node of five fields, in addition to its key and value.
 *
 * <p>Thread-safe, except for its iterators.
 */
public final class PersistentMap<K, V> implements Iterable<PersistentMap.Entry<K, V>> {
  private static final PersistentMap<?, ?> EMPTY =
      new PersistentMap<Long, Long>(Comparator.naturalOrder(), null);

  private final Comparator<? super K> order;
  private final @Nullable TreeNode<K, V> root;

  private PersistentMap(Comparator<? super K> order, @Nullable TreeNode<K, V> root) {
    this.order = order;
    this.root = root;
  }

  /** A key and its value. */
  public interface Entry<K, V> {
    K key();

    V value();
  }

  /** The empty map in the natural order of its keys. */
  public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
    return emptied();
  }

  /** Returns the shared empty instance, so that a million empty maps cost no memory. */
  @SuppressWarnings("unchecked") // An empty map works with any natural order.
  private static <K, V> PersistentMap<K, V> emptied() {
    return (PersistentMap<K, V>) EMPTY;
  }

  public int size() {
    return TreeNode.size(root);
  }

  public boolean isEmpty() {
    return root == null;
  }

  public boolean containsKey(K key) {
    return node(key) != null;
  }

  /** The value under {@code key}, if there is one. */
  public Optional<V> find(K key) {
    TreeNode<K, V> node = node(key);
    return node == null ? Optional.empty() : Optional.of(node.value);
  }

  /** Returns a map with {@code value} under {@code key}, replacing any previous value. */
  public PersistentMap<K, V> put(K key, V value) {
    return new PersistentMap<>(order, put(root, key, value));
  }

  /** The map without {@code key}; this one if it does not contain it. */
  public PersistentMap<K, V> remove(K key) {
    if (!containsKey(key)) {
      return this;
    }
    TreeNode<K, V> rest = remove(root, key);
    return rest == null ? emptied() : new PersistentMap<>(order, rest);
  }

  /** The entry with the smallest key, if there is one. */
  public Optional<Entry<K, V>> first() {
    return root == null ? Optional.empty() : Optional.of(root.first());
  }

  /** All entries in order. */
  @Override
  public Iterator<Entry<K, V>> iterator() {
    Walk<K, V> walk = new Walk<>();
    walk.descend(root);
    return walk;
  }

  /** All values in the order of their keys. */
  public Iterable<V> values() {
    return isEmpty() ? Collections.emptyList() : () -> mapped(iterator(), Entry::value);
  }

  /**
   * The values in order, from the first key that {@code isReached}.
   *
   * @param isReached false for all keys up to some point and true for all after it
   */
  public Iterable<V> valuesFrom(Predicate<? super K> isReached) {
    return () -> mapped(walkFrom(isReached), Entry::value);
  }

  /** An iterator over the results of a function. */
  public static <A, B> Iterator<B> mapped(
      Iterator<A> source, Function<? super A, ? extends B> function) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return source.hasNext();
      }

      @Override
      public B next() {
        return function.apply(source.next());
      }
    };
  }

  /** Whether the tree is balanced. For tests. */
  boolean isBalanced() {
    return root == null || root.isBalanced();
  }

  private @Nullable TreeNode<K, V> node(K key) {
    TreeNode<K, V> node = root;
    while (node != null) {
      int side = order.compare(key, node.key);
      if (side == 0) {
        return node;
      }
      node = side < 0 ? node.left : node.right;
    }
    return null;
  }

  private TreeNode<K, V> put(@Nullable TreeNode<K, V> tree, K key, V value) {
    if (tree == null) {
      return new TreeNode<>(key, value, null, null);
    }
    int side = order.compare(key, tree.key);
    if (side == 0) {
      return tree.withValue(value);
    }
    return side < 0
        ? TreeNode.balanced(tree, put(tree.left, key, value), tree.right)
        : TreeNode.balanced(tree, tree.left, put(tree.right, key, value));
  }

  private @Nullable TreeNode<K, V> remove(@Nullable TreeNode<K, V> tree, K key) {
    if (tree == null) {
      return null;
    }
    int side = order.compare(key, tree.key);
    if (side == 0) {
      return TreeNode.joined(tree.left, tree.right);
    }
    return side < 0
        ? TreeNode.balanced(tree, remove(tree.left, key), tree.right)
        : TreeNode.balanced(tree, tree.left, remove(tree.right, key));
  }

  private Walk<K, V> walkFrom(Predicate<? super K> isReached) {
    Walk<K, V> walk = new Walk<>();
    TreeNode<K, V> node = root;
    while (node != null) {
      if (isReached.test(node.key)) {
        walk.open.push(node);
        node = node.left;
      } else {
        node = node.right;
      }
    }
    return walk;
  }

  /**
   * An in-order iterator. {@code open} is a stack of the nodes whose left subtree has been visited.
   */
  private static final class Walk<K, V> implements Iterator<Entry<K, V>> {
    private final Deque<TreeNode<K, V>> open = new ArrayDeque<>(3); // Most trees are tiny.

    @Override
    public boolean hasNext() {
      return !open.isEmpty();
    }

    @Override
    public Entry<K, V> next() {
      if (open.isEmpty()) {
        throw new NoSuchElementException("no more entries");
      }
      TreeNode<K, V> node = open.pop();
      descend(node.right);
      return node;
    }

    private void descend(@Nullable TreeNode<K, V> tree) {
      for (TreeNode<K, V> node = tree; node != null; node = node.left) {
        open.push(node);
      }
    }
  }

  /**
   * A node of a weight-balanced search tree; an absent tree is {@code null}, so that a leaf costs
   * one object.
   *
   * <p>Balance: of two siblings neither has more than {@link #DELTA} times the weight of the other,
   * where weight is size + 1; a rotation is single unless the inner grandchild has {@link #RATIO}
   * times the weight of the outer one or more. These are the parameters that Hirai and Yamamoto
   * ("Balancing weight-balanced trees", 2011) proved to keep the balance after each insertion and
   * removal.
   */
  private static final class TreeNode<K, V> implements PersistentMap.Entry<K, V> {
    private static final int DELTA = 3;
    private static final int RATIO = 2;

    final K key;
    final V value;
    final @Nullable TreeNode<K, V> left;
    final @Nullable TreeNode<K, V> right;
    private final int size;

    TreeNode(K key, V value, @Nullable TreeNode<K, V> left, @Nullable TreeNode<K, V> right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      this.size = size(left) + size(right) + 1;
    }

    @Override
    public K key() {
      return key;
    }

    @Override
    public V value() {
      return value;
    }

    static int size(@Nullable TreeNode<?, ?> tree) {
      return tree == null ? 0 : tree.size;
    }

    TreeNode<K, V> withValue(V newValue) {
      return new TreeNode<>(key, newValue, left, right);
    }

    /** Builds a balanced tree from subtrees of which one has gained or lost a single node. */
    static <K, V> TreeNode<K, V> balanced(
        TreeNode<K, V> middle, @Nullable TreeNode<K, V> left, @Nullable TreeNode<K, V> right) {
      if (right != null && weight(right) > DELTA * weight(left)) {
        return leanLeft(middle, left, right);
      }
      if (left != null && weight(left) > DELTA * weight(right)) {
        return leanRight(middle, left, right);
      }
      return new TreeNode<>(middle.key, middle.value, left, right);
    }

    /** Joins the two subtrees of a removed node. */
    static <K, V> @Nullable TreeNode<K, V> joined(
        @Nullable TreeNode<K, V> left, @Nullable TreeNode<K, V> right) {
      if (left == null) {
        return right;
      }
      if (right == null) {
        return left;
      }
      return left.size > right.size
          ? balanced(left.last(), left.withoutLast(), right)
          : balanced(right.first(), left, right.withoutFirst());
    }

    /** Whether this subtree is balanced and its sizes are correct. For tests. */
    boolean isBalanced() {
      boolean sized = size == size(left) + size(right) + 1;
      boolean light =
          weight(left) <= DELTA * weight(right) && weight(right) <= DELTA * weight(left);
      return sized
          && light
          && (left == null || left.isBalanced())
          && (right == null || right.isBalanced());
    }

    private static <K, V> TreeNode<K, V> leanLeft(
        TreeNode<K, V> middle, @Nullable TreeNode<K, V> left, TreeNode<K, V> right) {
      TreeNode<K, V> inner = right.left;
      if (inner != null && weight(inner) >= RATIO * weight(right.right)) {
        return new TreeNode<>(
            inner.key,
            inner.value,
            new TreeNode<>(middle.key, middle.value, left, inner.left),
            new TreeNode<>(right.key, right.value, inner.right, right.right));
      }
      return new TreeNode<>(
          right.key,
          right.value,
          new TreeNode<>(middle.key, middle.value, left, inner),
          right.right);
    }

    private static <K, V> TreeNode<K, V> leanRight(
        TreeNode<K, V> middle, TreeNode<K, V> left, @Nullable TreeNode<K, V> right) {
      TreeNode<K, V> inner = left.right;
      if (inner != null && weight(inner) >= RATIO * weight(left.left)) {
        return new TreeNode<>(
            inner.key,
            inner.value,
            new TreeNode<>(left.key, left.value, left.left, inner.left),
            new TreeNode<>(middle.key, middle.value, inner.right, right));
      }
      return new TreeNode<>(
          left.key, left.value, left.left, new TreeNode<>(middle.key, middle.value, inner, right));
    }

    TreeNode<K, V> first() {
      TreeNode<K, V> node = this;
      while (node.left != null) {
        node = node.left;
      }
      return node;
    }

    private TreeNode<K, V> last() {
      TreeNode<K, V> node = this;
      while (node.right != null) {
        node = node.right;
      }
      return node;
    }

    private @Nullable TreeNode<K, V> withoutFirst() {
      return left == null ? right : balanced(this, left.withoutFirst(), right);
    }

    private @Nullable TreeNode<K, V> withoutLast() {
      return right == null ? left : balanced(this, left, right.withoutLast());
    }

    private static int weight(@Nullable TreeNode<?, ?> tree) {
      return size(tree) + 1;
    }
  }
}
