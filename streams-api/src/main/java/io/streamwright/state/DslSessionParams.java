package io.streamwright.state;

import static java.util.Objects.requireNonNull;

import io.streamwright.DslStoreFormat;
import io.streamwright.kstream.EmitStrategy;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parameters of a session store that a DSL operator requests. */
public class DslSessionParams {

    private final String name;
    private final Duration retentionPeriod;
    private final EmitStrategy emitStrategy;
    private final DslStoreFormat storeFormat;

    /**
     * Creates parameters for a store in the plain format.
     *
     * @param retentionPeriod how long a session is kept after its end
     * @param emitStrategy when results are emitted; emitting on window close scans sessions by time across keys
     * @deprecated use the {@link DslStoreFormat} instead
     */
    @Deprecated
    public DslSessionParams(String name, Duration retentionPeriod, EmitStrategy emitStrategy) {
        this(name, retentionPeriod, emitStrategy, DslStoreFormat.PLAIN);
    }

    /**
     * Creates parameters for a store with the given value format (KIP-1285).
     *
     * @param retentionPeriod how long a session is kept after its end
     * @param emitStrategy when results are emitted; emitting on window close scans sessions by time across keys
     */
    public DslSessionParams(
            String name, Duration retentionPeriod, EmitStrategy emitStrategy, DslStoreFormat storeFormat) {
        this.name = requireNonNull(name, "name of a store cannot be null");
        this.retentionPeriod = requireNonNull(retentionPeriod, "retentionPeriod cannot be null");
        this.emitStrategy = requireNonNull(emitStrategy, "emitStrategy cannot be null");
        this.storeFormat = requireNonNull(storeFormat, "storeFormat cannot be null");
    }

    /** Returns the store's name. */
    public String name() {
        return name;
    }

    /** Returns how long a session is kept after its end. */
    public Duration retentionPeriod() {
        return retentionPeriod;
    }

    /** Returns the operator's emit strategy. */
    public EmitStrategy emitStrategy() {
        return emitStrategy;
    }

    /** Returns the format in which aggregates are stored. */
    public DslStoreFormat storeFormat() {
        return storeFormat;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof DslSessionParams that
                        && name.equals(that.name)
                        && retentionPeriod.equals(that.retentionPeriod)
                        && emitStrategy.type() == that.emitStrategy.type()
                        && storeFormat == that.storeFormat);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, retentionPeriod, emitStrategy.type(), storeFormat);
    }

    @Override
    public String toString() {
        return "DslSessionParams{name=" + name + ", retentionPeriod=" + retentionPeriod + ", emitStrategy="
                + emitStrategy.type() + ", storeFormat=" + storeFormat + "}";
    }
}
