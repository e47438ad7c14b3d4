package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.TableJoined;
import io.streamwright.processor.StreamPartitioner;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link TableJoined}. */
public final class TableJoinedSettings<K extends @Nullable Object, KO extends @Nullable Object>
        extends TableJoined<K, KO> {

    public TableJoinedSettings(TableJoined<K, KO> tableJoined) {
        super(requireNonNull(tableJoined, "tableJoined cannot be null"));
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(name);
    }

    /** Returns the left table's custom partitioner, or null. */
    @Nullable
    public StreamPartitioner<K, Void> partitioner() {
        return partitioner;
    }

    /** Returns the right table's custom partitioner, or null. */
    @Nullable
    public StreamPartitioner<KO, Void> otherPartitioner() {
        return otherPartitioner;
    }
}
