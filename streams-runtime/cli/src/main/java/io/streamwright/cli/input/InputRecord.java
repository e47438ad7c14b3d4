package io.streamwright.cli.input;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A record to produce. Without a timestamp, it gets the time at which it is written. */
public record InputRecord(@Nullable String key, @Nullable String value, OptionalLong timestampMs) {}
