package io.streamwright.store.committed;

import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. An {@link EntryTreeEdit} produces the next version, which shares all unchanged nodes.
 *
 * <p>The cost of a commit is thus proportional to its changes, and other threads can keep reading an earlier version
 * without copying it.
 */
final class EntryTree implements CommittedSnapshot {
    static final EntryTree EMPTY = new EntryTree(null);

    private final EntryTree.@Nullable Node root;

    EntryTree(EntryTree.@Nullable Node root) {
        this.root = root;
    }

    /** Starts a copy-on-write edit. */
    EntryTreeEdit edit() {
        return new EntryTreeEdit(root);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        Node node = root;
        while (node != null) {
            int compared = key.compareTo(node.key);
            if (compared == 0) {
                return node.value;
            }
            node = compared < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        return new Walk(root, range, forward);
    }

    @Override
    public long approximateEntries() {
        return Node.size(root);
    }

    /** Returns the number of nodes on the longest path from the root to a leaf. */
    int depth() {
        return depth(root);
    }

    private static int depth(EntryTree.@Nullable Node node) {
        return node == null ? 0 : 1 + Math.max(depth(node.left), depth(node.right));
    }

    @Override
    public void close() {}

    /** A tree node. Only the edit that created it may modify it. */
    static final class Node {
        final Bytes key;
        byte[] value;
        EntryTree.@Nullable Node left;
        EntryTree.@Nullable Node right;
        int size = 1;
        /** Identifies the edit that created this node. */
        final Object mark;

        Node(Bytes key, byte[] value, Object mark) {
            this.key = key;
            this.value = value;
            this.mark = mark;
        }

        static int size(EntryTree.@Nullable Node node) {
            return node == null ? 0 : node.size;
        }
    }

    /** Iterates over a range. Confined to the thread that opened it. */
    private static final class Walk implements BytesIterator {
        private final KeyRange range;
        private final boolean forward;
        /** The nodes whose entries come next, the nearest on top. */
        private final Deque<Node> path = new ArrayDeque<>();

        Walk(EntryTree.@Nullable Node root, KeyRange range, boolean forward) {
            this.range = range;
            this.forward = forward;
            Node node = range.isEmpty() ? null : root;
            while (node != null) {
                if (isBefore(node.key)) {
                    node = forward ? node.right : node.left;
                } else {
                    path.push(node);
                    node = forward ? node.left : node.right;
                }
            }
            endBehindRange();
        }

        /** Returns whether a key precedes the range in iteration order. */
        private boolean isBefore(Bytes key) {
            if (forward) {
                return range.start() != null && key.compareTo(range.start()) < 0;
            }
            return range.end() != null && key.compareTo(range.end()) >= 0;
        }

        private void endBehindRange() {
            Node next = path.peek();
            if (next != null && !range.contains(next.key)) {
                path.clear();
            }
        }

        @Override
        public boolean isValid() {
            return !path.isEmpty();
        }

        @Override
        public Bytes key() {
            return current().key;
        }

        @Override
        public byte[] value() {
            return current().value;
        }

        private Node current() {
            Node current = path.peek();
            if (current == null) {
                throw new IllegalStateException("the iterator is exhausted");
            }
            return current;
        }

        @Override
        public void advance() {
            Node passed = current();
            path.pop();
            Node node = forward ? passed.right : passed.left;
            while (node != null) {
                path.push(node);
                node = forward ? node.left : node.right;
            }
            endBehindRange();
        }

        @Override
        public void close() {
            path.clear();
        }
    }
}
