package io.streamwright.state;

import io.streamwright.DslStoreFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parameters of a key-value store that a DSL operator requests. */
public class DslKeyValueParams {

    private final String name;
    private final DslStoreFormat dslStoreFormat;

    /**
     * Creates parameters for a plain or timestamped store.
     *
     * @deprecated use the {@link DslStoreFormat} instead
     */
    @Deprecated
    public DslKeyValueParams(String name, boolean isTimestamped) {
        this(name, isTimestamped ? DslStoreFormat.TIMESTAMPED : DslStoreFormat.PLAIN);
    }

    /** Creates parameters for a store with the given value format (KIP-1285). */
    public DslKeyValueParams(String name, DslStoreFormat dslStoreFormat) {
        this.name = Objects.requireNonNull(name, "name of a store cannot be null");
        this.dslStoreFormat = Objects.requireNonNull(dslStoreFormat, "dslStoreFormat cannot be null");
    }

    /** Returns the store's name. */
    public String name() {
        return name;
    }

    /**
     * Returns whether values are stored with timestamps but without headers.
     *
     * @deprecated use the {@link DslStoreFormat} instead
     */
    @Deprecated
    public boolean isTimestamped() {
        return dslStoreFormat == DslStoreFormat.TIMESTAMPED;
    }

    /** Returns the value format: plain, timestamped or with headers. */
    public DslStoreFormat dslStoreFormat() {
        return dslStoreFormat;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof DslKeyValueParams that
                        && dslStoreFormat == that.dslStoreFormat
                        && name.equals(that.name));
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, dslStoreFormat);
    }

    @Override
    public String toString() {
        return "DslKeyValueParams{name=" + name + ", dslStoreFormat=" + dslStoreFormat + "}";
    }
}
