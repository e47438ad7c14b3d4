package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.suppression.BufferLimits;
import io.streamwright.kstream.suppression.EagerBuffer;
import io.streamwright.kstream.suppression.StrictBuffer;
import io.streamwright.kstream.suppression.SuppressedUntil;
import io.streamwright.settings.Strictness;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Configures how long a table's updates are suppressed and how they are buffered (KIP-328). Immutable.
 *
 * <p>Emission is driven by stream time, the highest timestamp that the operator has seen in its task. Nothing is
 * emitted while stream time stands still.
 *
 * @param <K> the keys of the table
 * @see KTable#suppress
 */
public interface Suppressed<K extends @Nullable Object> extends NamedOperation<Suppressed<K>> {

    /**
     * Emits only the final result of each window, when stream time reaches its end plus the grace period. Tombstones
     * are not emitted.
     *
     * <p>The table must derive from a windowed aggregation, directly or through other table operators.
     *
     * @param bufferConfig an unbounded buffer or one that fails when full, since an early result would not be final
     */
    static Suppressed<Windowed<?>> untilWindowCloses(StrictBufferConfig bufferConfig) {
        return SuppressedUntil.windowCloses(
                BufferLimits.of(requireNonNull(bufferConfig, "bufferConfig cannot be null")));
    }

    /**
     * Buffers a key's updates for the given time after the first one, then emits the latest, even if it is a tombstone.
     *
     * @param timeToWaitForMoreEvents in stream time, with millisecond precision
     * @throws IllegalArgumentException if the time is negative
     */
    static <K extends @Nullable Object> Suppressed<K> untilTimeLimit(
            Duration timeToWaitForMoreEvents, BufferConfig<?> bufferConfig) {
        if (bufferConfig == null) {
            Strictness.byDefault().reject(new NullPointerException("bufferConfig cannot be null"));
        }
        return SuppressedUntil.timeLimit(
                Periods.ms(
                        requireNonNull(timeToWaitForMoreEvents, "timeToWaitForMoreEvents cannot be null"),
                        "timeToWaitForMoreEvents"),
                bufferConfig == null ? BufferLimits.NONE : BufferLimits.of(bufferConfig));
    }

    /** Names the operator. Its store gets the same name with the suffix {@code -store}. */
    @Override
    Suppressed<K> withName(String name);

    /**
     * Configures the suppression buffer, a persistent store that spills to disk and has a changelog.
     * Immutable: each method returns a copy.
     *
     * @param <BC> the kind of buffer
     */
    interface BufferConfig<BC extends BufferConfig<BC>> {

        /**
         * Returns a buffer that emits its oldest updates early when it holds too many keys.
         *
         * @param recordLimit the maximum number of keys; 0 emits every update immediately
         * @throws IllegalArgumentException if it is negative
         */
        static EagerBufferConfig maxRecords(long recordLimit) {
            return unbounded().emitEarlyWhenFull().withMaxRecords(recordLimit);
        }

        /**
         * Returns a buffer that emits its oldest updates early when it exceeds a size.
         *
         * @param byteLimit the approximate limit for keys, values, headers and record metadata
         * @throws IllegalArgumentException if it is negative
         */
        static EagerBufferConfig maxBytes(long byteLimit) {
            return unbounded().emitEarlyWhenFull().withMaxBytes(byteLimit);
        }

        /** Returns a buffer that is limited only by the disk. */
        static StrictBufferConfig unbounded() {
            return new StrictBuffer(BufferLimits.NONE);
        }

        /**
         * Limits the number of buffered keys.
         *
         * @throws IllegalArgumentException if it is negative
         */
        BC withMaxRecords(long recordLimit);

        /**
         * Limits the size of the buffer.
         *
         * @param byteLimit the approximate limit for keys, values, headers and record metadata
         * @throws IllegalArgumentException if it is negative
         */
        BC withMaxBytes(long byteLimit);

        /** Removes the limits, so that the buffer is limited only by the disk. */
        default StrictBufferConfig withNoBound() {
            return new StrictBuffer(BufferLimits.of(this).withNoBound().emittingEarly(false));
        }

        /**
         * Fails on the update that exceeds a limit. The transaction is aborted, and the processing exception handler
         * decides what happens to the input record.
         */
        default StrictBufferConfig shutDownWhenFull() {
            return new StrictBuffer(BufferLimits.of(this).emittingEarly(false));
        }

        /** Emits the oldest updates early when the buffer is full. */
        default EagerBufferConfig emitEarlyWhenFull() {
            return new EagerBuffer(BufferLimits.of(this).emittingEarly(true));
        }

        /** Disables the changelog, so buffered updates are lost when the process exits. */
        BC withLoggingDisabled();

        /** Enables the changelog, which is the default, with the given topic configuration. */
        BC withLoggingEnabled(Map<String, String> config);
    }

    /** Configures a suppression buffer that never emits updates early. */
    interface StrictBufferConfig extends BufferConfig<StrictBufferConfig> {}

    /** Configures a suppression buffer that emits updates early when it is full. */
    interface EagerBufferConfig extends BufferConfig<EagerBufferConfig> {}
}
