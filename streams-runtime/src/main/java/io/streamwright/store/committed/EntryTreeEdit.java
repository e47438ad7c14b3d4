package io.streamwright.store.committed;

import io.streamwright.store.committed.EntryTree.Node;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Builds a new version of an {@link EntryTree} without modifying the original.
 *
 * <p>The tree is weight-balanced: no subtree is more than three times as heavy as its sibling (S. Adams, "Efficient
 * sets: a balancing act"). A node is copied on its first change and modified in place after that, so an edit copies
 * each node once.
 *
 * <p>Confined to the task's thread.
 */
final class EntryTreeEdit {
    /** Maximum weight ratio of sibling subtrees. */
    private static final int DELTA = 3;
    /** Weight ratio of inner to outer grandchild from which a double rotation is needed. */
    private static final int RATIO = 2;

    private Object mark = new Object();
    private EntryTree.@Nullable Node root;

    EntryTreeEdit(EntryTree.@Nullable Node root) {
        this.root = root;
    }

    /** Sets the value of a key; null deletes it. */
    void set(Bytes key, byte @Nullable [] value) {
        root = value == null ? removed(root, key) : put(root, key, value);
    }

    /** Deletes all keys of a range. */
    void drop(KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        mark = new Object(); // both splits read the same tree, so neither may modify it in place
        Node before = range.start() == null ? null : before(root, range.start());
        Node behind = range.end() == null ? null : from(root, range.end());
        root = joined(before, behind);
    }

    /** Finishes the edit and returns the immutable result. */
    EntryTree done() {
        mark = new Object();
        return new EntryTree(root);
    }

    private Node put(EntryTree.@Nullable Node node, Bytes key, byte[] value) {
        if (node == null) {
            return new Node(key, value, mark);
        }
        int compared = key.compareTo(node.key);
        if (compared == 0) {
            Node changed = own(node);
            changed.value = value;
            return changed;
        }
        return compared < 0
                ? balanced(node, put(node.left, key, value), node.right)
                : balanced(node, node.left, put(node.right, key, value));
    }

    private EntryTree.@Nullable Node removed(EntryTree.@Nullable Node node, Bytes key) {
        if (node == null) {
            return null;
        }
        int compared = key.compareTo(node.key);
        if (compared == 0) {
            return joined(node.left, node.right);
        }
        return compared < 0
                ? balanced(node, removed(node.left, key), node.right)
                : balanced(node, node.left, removed(node.right, key));
    }

    private static Node first(Node node) {
        Node first = node;
        while (first.left != null) {
            first = first.left;
        }
        return first;
    }

    private EntryTree.@Nullable Node withoutFirst(Node node) {
        return node.left == null ? node.right : balanced(node, withoutFirst(node.left), node.right);
    }

    /** Returns a tree of the keys less than {@code end}. */
    private EntryTree.@Nullable Node before(EntryTree.@Nullable Node node, Bytes end) {
        if (node == null) {
            return null;
        }
        return node.key.compareTo(end) < 0 ? linked(node, node.left, before(node.right, end)) : before(node.left, end);
    }

    /** Returns a tree of the keys greater than or equal to {@code start}. */
    private EntryTree.@Nullable Node from(EntryTree.@Nullable Node node, Bytes start) {
        if (node == null) {
            return null;
        }
        return node.key.compareTo(start) < 0
                ? from(node.right, start)
                : linked(node, from(node.left, start), node.right);
    }

    /** Joins two trees of any weights around a node between them. */
    private Node linked(Node middle, EntryTree.@Nullable Node left, EntryTree.@Nullable Node right) {
        if (right != null && DELTA * Node.size(left) < right.size && Node.size(left) + right.size > 1) {
            return balanced(right, linked(middle, left, right.left), right.right);
        }
        if (left != null && DELTA * Node.size(right) < left.size && left.size + Node.size(right) > 1) {
            return balanced(left, left.left, linked(middle, left.right, right));
        }
        return with(middle, left, right);
    }

    /** Concatenates two trees of any weights. */
    private EntryTree.@Nullable Node joined(EntryTree.@Nullable Node left, EntryTree.@Nullable Node right) {
        if (left == null) {
            return right;
        }
        if (right == null) {
            return left;
        }
        Node middle = first(right);
        return linked(middle, left, withoutFirst(right));
    }

    /** Sets a node's subtrees and rebalances it after one of them gained or lost an entry. */
    private Node balanced(Node node, EntryTree.@Nullable Node left, EntryTree.@Nullable Node right) {
        int weightLeft = Node.size(left);
        int weightRight = Node.size(right);
        if (weightLeft + weightRight <= 1) {
            return with(node, left, right);
        }
        if (right != null && weightRight > DELTA * weightLeft) {
            return leftward(node, left, right);
        }
        if (left != null && weightLeft > DELTA * weightRight) {
            return rightward(node, left, right);
        }
        return with(node, left, right);
    }

    private Node leftward(Node node, EntryTree.@Nullable Node left, Node right) {
        Node inner = right.left;
        Node outer = right.right;
        if (inner == null || inner.size < RATIO * Node.size(outer)) {
            return with(right, with(node, left, inner), outer);
        }
        Node innerLeft = inner.left;
        Node innerRight = inner.right;
        return with(inner, with(node, left, innerLeft), with(right, innerRight, outer));
    }

    private Node rightward(Node node, Node left, EntryTree.@Nullable Node right) {
        Node inner = left.right;
        Node outer = left.left;
        if (inner == null || inner.size < RATIO * Node.size(outer)) {
            return with(left, outer, with(node, inner, right));
        }
        Node innerLeft = inner.left;
        Node innerRight = inner.right;
        return with(inner, with(left, outer, innerLeft), with(node, innerRight, right));
    }

    private Node with(Node node, EntryTree.@Nullable Node left, EntryTree.@Nullable Node right) {
        Node changed = own(node);
        changed.left = left;
        changed.right = right;
        changed.size = 1 + Node.size(left) + Node.size(right);
        return changed;
    }

    @SuppressWarnings("ReferenceEquality") // the instance identifies the edit
    private Node own(Node node) {
        if (node.mark == mark) {
            return node;
        }
        Node copy = new Node(node.key, node.value, mark);
        copy.left = node.left;
        copy.right = node.right;
        copy.size = node.size;
        return copy;
    }
}
