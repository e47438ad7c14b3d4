package io.streamwright.kstream.suppression;

import io.streamwright.kstream.Named;
import io.streamwright.kstream.Suppressed;
import io.streamwright.settings.Strictness;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a suppression.
 *
 * @param name the operator's name; null if unnamed
 * @param waitMs the stream time to wait after a key's first update; empty to wait until its window closes
 * @param limits the buffer configuration
 * @param <K> the keys
 */
public record SuppressedUntil<K extends @Nullable Object>(
        @Nullable String name, OptionalLong waitMs, BufferLimits limits) implements Suppressed<K> {

    public static <K extends @Nullable Object> Suppressed<K> windowCloses(BufferLimits limits) {
        return new SuppressedUntil<>(null, OptionalLong.empty(), limits);
    }

    public static <K extends @Nullable Object> Suppressed<K> timeLimit(long waitMs, BufferLimits limits) {
        if (waitMs < 0) {
            Strictness.byDefault()
                    .reject(new IllegalArgumentException("updates cannot be held back for a negative time: "
                            + Duration.ofMillis(waitMs) + "; Duration.ZERO emits them at once"));
            waitMs = 0;
        }
        return new SuppressedUntil<>(null, OptionalLong.of(waitMs), limits);
    }

    @Override
    public Suppressed<K> withName(String newName) {
        Named.as(newName); // validates the name
        return new SuppressedUntil<>(newName, waitMs, limits);
    }
}
