package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.combine.Combiner;
import io.streamwright.kstream.TimeWindows;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * How an aggregation can begin before its repartition topic.
 *
 * @param aggregates the value serde of its store; null for the configured default
 * @param merging replaces the aggregation's operation behind the topic
 */
public record Combining(
        Combiner combiner,
        Optional<TimeWindows> windows,
        @Nullable Serde<?> aggregates,
        TableOperation merging) {}
