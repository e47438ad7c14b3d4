package io.streamwright.store;

import com.google.common.primitives.Bytes;
import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.topology.TableStore;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The format of the store in which a task notes the skipped updates that belong to another store's keys.
 *
 * <p>A key has the key of that store or of its input, then a hash (16), and then a byte that is 1 for a key of the input.
 */
public final class SkipStores {
    private static final String SUFFIX = "-streamwright-skips";
    private static final String CHANGELOG_SUFFIX = SUFFIX + "-changelog";
    private static final int HASH_BYTES = 16;

    private SkipStores() {}

    /** Returns the name of the store that has the notes of another. */
    public static String storeOf(String owner) {
        return owner + SUFFIX;
    }

    public static boolean isStore(String name) {
        return name.endsWith(SUFFIX);
    }

    public static String changelogOf(String applicationId, String owner) {
        return applicationId + "-" + owner + CHANGELOG_SUFFIX;
    }

    /** Returns the store whose notes a topic has, if it is named like such a changelog of the application. */
    public static Optional<String> ownerOf(String applicationId, String topic) {
        int start = applicationId.length() + 1;
        int end = topic.length() - CHANGELOG_SUFFIX.length();
        return topic.startsWith(applicationId + "-") && topic.endsWith(CHANGELOG_SUFFIX) && start < end
                ? Optional.of(topic.substring(start, end))
                : Optional.empty();
    }

    public static TaskStore definitionFor(StoreBuilder<?> owner, String applicationId, int partition) {
        return TaskStore.beside(owner, storeOf(owner.name()), changelogOf(applicationId, owner.name()), partition);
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
        return ((TableStore<Object, Object>) table).row(key).id();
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
