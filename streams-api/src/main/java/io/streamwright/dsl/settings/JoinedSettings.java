package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Joined;
import io.streamwright.settings.Strictness;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Joined}. */
public final class JoinedSettings<
                K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
        extends Joined<K, VLeft, VRight> {

    public JoinedSettings(Joined<K, VLeft, VRight> joined) {
        super(requireNonNull(joined, "joined cannot be null"));
    }

    /**
     * Returns the grace period in milliseconds; empty if none is set.
     *
     * @param historyRetentionMs the table's history retention; empty if it is not versioned
     * @throws IllegalArgumentException if the grace period is negative or exceeds the history retention, or the table
     *     is not versioned
     */
    public OptionalLong graceMs(OptionalLong historyRetentionMs) {
        if (gracePeriod == null) {
            return OptionalLong.empty();
        }
        String join = "join " + (name == null ? "without a name" : name) + " has a grace period of " + gracePeriod;
        if (gracePeriod.isNegative()) {
            Strictness.byDefault().reject(new IllegalArgumentException(join + ", which cannot be negative"));
        }
        if (historyRetentionMs.isEmpty()) {
            throw new IllegalArgumentException(
                    join + ": KTable must be versioned to use a grace period in a stream table"
                            + " join; keep the table in a store of Stores.persistentVersionedKeyValueStore, or leave the grace period out");
        }
        if (gracePeriod.compareTo(Duration.ofMillis(historyRetentionMs.getAsLong())) > 0) {
            throw new IllegalArgumentException(
                    join + ": the table keeps versions for " + historyRetentionMs.getAsLong()
                            + " ms, and History retention must be at least grace period; give the store more, or the join less");
        }
        return OptionalLong.of(Math.max(0, gracePeriod.toMillis()));
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(name);
    }

    /** Returns the serdes of the stream. */
    public SerdePair<K, VLeft> serdes() {
        return new SerdePair<>(keySerde, leftValueSerde);
    }
}
