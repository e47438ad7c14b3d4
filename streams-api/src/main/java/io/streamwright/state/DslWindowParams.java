package io.streamwright.state;

import static java.util.Objects.requireNonNull;

import io.streamwright.DslStoreFormat;
import io.streamwright.kstream.EmitStrategy;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parameters of a window store that a DSL operator requests. */
public class DslWindowParams {

    private final String name;
    private final Duration retentionPeriod;
    private final Duration windowSize;
    private final boolean retainDuplicates;
    private final EmitStrategy emitStrategy;
    private final boolean slidingWindow;
    private final DslStoreFormat dslStoreFormat;

    /**
     * Creates parameters for a plain or timestamped store.
     *
     * @param retentionPeriod how long a window is kept after its start
     * @param retainDuplicates whether a key can have multiple values in one window
     * @param emitStrategy when results are emitted; emitting on window close scans windows by time across keys
     * @deprecated use the {@link DslStoreFormat} instead
     */
    @Deprecated
    public DslWindowParams(
            String name,
            Duration retentionPeriod,
            Duration windowSize,
            boolean retainDuplicates,
            EmitStrategy emitStrategy,
            boolean isSlidingWindow,
            boolean isTimestamped) {
        this(
                name,
                retentionPeriod,
                windowSize,
                retainDuplicates,
                emitStrategy,
                isSlidingWindow,
                isTimestamped ? DslStoreFormat.TIMESTAMPED : DslStoreFormat.PLAIN);
    }

    /**
     * Creates parameters for a store with the given value format (KIP-1285).
     *
     * @param retentionPeriod how long a window is kept after its start
     * @param retainDuplicates whether a key can have multiple values in one window
     * @param emitStrategy when results are emitted; emitting on window close scans windows by time across keys
     */
    public DslWindowParams(
            String name,
            Duration retentionPeriod,
            Duration windowSize,
            boolean retainDuplicates,
            EmitStrategy emitStrategy,
            boolean isSlidingWindow,
            DslStoreFormat dslStoreFormat) {
        this.name = requireNonNull(name, "name of a store cannot be null");
        this.retentionPeriod = requireNonNull(retentionPeriod, "retentionPeriod cannot be null");
        this.windowSize = requireNonNull(windowSize, "windowSize cannot be null");
        this.retainDuplicates = retainDuplicates;
        this.emitStrategy = requireNonNull(emitStrategy, "emitStrategy cannot be null");
        this.slidingWindow = isSlidingWindow;
        this.dslStoreFormat = requireNonNull(dslStoreFormat, "dslStoreFormat cannot be null");
    }

    /** Returns the store's name. */
    public String name() {
        return name;
    }

    /** Returns how long a window is kept after its start. */
    public Duration retentionPeriod() {
        return retentionPeriod;
    }

    /** Returns the size of the windows. */
    public Duration windowSize() {
        return windowSize;
    }

    /** Returns whether a key can have multiple values in one window. */
    public boolean retainDuplicates() {
        return retainDuplicates;
    }

    /** Returns the operator's emit strategy. */
    public EmitStrategy emitStrategy() {
        return emitStrategy;
    }

    /** Returns whether the store holds sliding windows, whose bounds follow record timestamps. */
    public boolean isSlidingWindow() {
        return slidingWindow;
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
                || (other instanceof DslWindowParams that
                        && name.equals(that.name)
                        && retentionPeriod.equals(that.retentionPeriod)
                        && windowSize.equals(that.windowSize)
                        && retainDuplicates == that.retainDuplicates
                        && emitStrategy.type() == that.emitStrategy.type()
                        && slidingWindow == that.slidingWindow
                        && dslStoreFormat == that.dslStoreFormat);
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                name,
                retentionPeriod,
                windowSize,
                retainDuplicates,
                emitStrategy.type(),
                slidingWindow,
                dslStoreFormat);
    }

    @Override
    public String toString() {
        return "DslWindowParams{name=" + name + ", retentionPeriod=" + retentionPeriod + ", windowSize=" + windowSize
                + ", retainDuplicates=" + retainDuplicates + ", emitStrategy=" + emitStrategy.type()
                + ", isSlidingWindow=" + slidingWindow + ", dslStoreFormat=" + dslStoreFormat + "}";
    }
}
