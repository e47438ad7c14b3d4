package io.streamwright.dsl.settings;

import io.streamwright.AutoOffsetReset;
import io.streamwright.processor.TimestampExtractor;
import org.jspecify.annotations.Nullable;

/** The settings of a source node. A null timestamp extractor or reset policy selects the configured default. */
public record Consumption(
        SerdePair<?, ?> serdes,
        @Nullable TimestampExtractor timestampExtractor,
        @Nullable AutoOffsetReset offsetReset,
        boolean loadFirst) {}
