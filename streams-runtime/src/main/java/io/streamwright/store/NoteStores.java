package io.streamwright.store;

import com.google.common.primitives.Bytes;
import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.topology.TableStore;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The format of the stores in which a task keeps notes that belong to another store's keys.
 *
 * <p>A key has the key of that store or of its input, then a hash (16), and then a byte that is 1 for a key of the input.
 */
public final class NoteStores {
    private static final String CHANGELOG = "-changelog";
    private static final int HASH_BYTES = 16;

    private NoteStores() {}

    /** What the notes of a store are about. */
    public enum Kind {
        /** The skipped updates that an aggregation lacks. */
        SKIPS("-streamwright-skips"),
        /** What each row has added to the aggregations of its table, and what its joins and transformers have received. */
        CONTRIBUTIONS("-streamwright-added");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }

        /** Returns the name of the store that has the notes of another. */
        public String storeOf(String owner) {
            return owner + suffix;
        }

        public String changelogOf(String applicationId, String owner) {
            return applicationId + "-" + storeOf(owner) + CHANGELOG;
        }

        public TaskStore definitionFor(StoreBuilder<?> owner, String applicationId, int partition) {
            return TaskStore.beside(owner, storeOf(owner.name()), changelogOf(applicationId, owner.name()), partition);
        }
    }

    public static boolean isStore(String name) {
        return Stream.of(Kind.values()).anyMatch(kind -> name.endsWith(kind.suffix));
    }

    public static boolean isChangelog(String topic) {
        return Stream.of(Kind.values()).anyMatch(kind -> topic.endsWith(kind.suffix + CHANGELOG));
    }

    /** Returns the store whose notes a topic has, if it is named like such a changelog of the application. */
    public static Optional<String> ownerOf(String applicationId, String topic) {
        int start = applicationId.length() + 1;
        return Stream.of(Kind.values())
                .map(kind -> kind.suffix + CHANGELOG)
                .filter(suffix -> topic.startsWith(applicationId + "-")
                        && topic.endsWith(suffix)
                        && start < topic.length() - suffix.length())
                .map(suffix -> topic.substring(start, topic.length() - suffix.length()))
                .findAny();
    }

    public static byte[] hashIn(byte[] key) {
        return Arrays.copyOfRange(key, key.length - HASH_BYTES - 1, key.length - 1);
    }

    public static byte[] keyOf(byte[] ownersKey, byte[] hash, boolean isOfInput) {
        return Bytes.concat(ownersKey, hash, new byte[] {(byte) (isOfInput ? 1 : 0)});
    }

    public static byte[] ownersKeyIn(byte[] key) {
        return Arrays.copyOf(key, key.length - HASH_BYTES - 1);
    }

    public static boolean isOfInput(byte[] key) {
        return key[key.length - 1] == 1;
    }

    /** Returns the changelog key of a table's row. */
    @SuppressWarnings("unchecked") // the key is one of that table
    public static byte[] idIn(StateStore table, Object key) {
        return table instanceof TypedKeyValueStore<?, ?, ?> rows
                ? ((TypedStore<Object, ?>) rows).binding().keyRow(key).id() // which saves a read
                : ((TableStore<Object, Object>) table).row(key).id();
    }

    /** Serializes a value of a table or a suppression. */
    public static byte @Nullable [] bytesIn(StateStore table, @Nullable Object value) {
        return value == null ? null : serdesOf(table).value(value);
    }

    public static @Nullable Object valueIn(StateStore table, byte @Nullable [] value) {
        return value == null ? null : serdesOf(table).readValue(value);
    }

    @SuppressWarnings("unchecked") // the values are those of that table
    private static StoreSerdes<Object, Object> serdesOf(StateStore table) {
        return ((TypedStore<Object, Object>) table).binding().serdes();
    }
}
