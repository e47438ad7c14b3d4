package io.streamwright.change.fill;

import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.streamwright.topology.TopicRef;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/** How old the rows of a fill may be for the topics that they reach. Immutable. */
public final class AgeLimits {
    static final AgeLimits NONE = new AgeLimits(Map.of());

    /** Brokers before Kafka 4.0 also have the second. */
    private static final List<String> SETTINGS =
            List.of(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, "message.timestamp.difference.max.ms");

    private static final long TRANSIT_MS = Duration.ofHours(1).toMillis();
    private static final int MARGINS_PER_LIMIT = 10;

    private final Map<String, Limit> byNode;

    private AgeLimits(Map<String, Limit> byNode) {
        this.byNode = byNode;
    }

    /** Finds the limits in the topics' settings, of which any may be missing. */
    public static AgeLimits of(FillPlan plan, Function<TopicRef, Map<String, String>> settings) {
        SetMultimap<String, TopicRef> written = plan.writtenTopics();
        Map<TopicRef, Long> maxAgesMs =
                Maps.toMap(Set.copyOf(written.values()), topic -> maxAgeMs(settings.apply(topic)));
        Map<String, Limit> byNode = new HashMap<>();
        written.forEach((node, topic) -> byNode.merge(
                node,
                new Limit(topic.name(), Objects.requireNonNull(maxAgesMs.get(topic))),
                BinaryOperator.minBy(Comparator.comparingLong(Limit::maxAgeMs))));
        byNode.values().removeIf(limit -> limit.maxAgeMs() == Long.MAX_VALUE);
        return new AgeLimits(byNode);
    }

    /** Returns a timestamp itself if a topic will accept that, and otherwise one that also outlasts an outage. */
    public static long accepted(long timestamp, long maxAgeMs, long nowMs) {
        long oldestMs = nowMs - maxAgeMs;
        long marginMs = maxAgeMs / MARGINS_PER_LIMIT;
        return timestamp >= oldestMs + Math.min(TRANSIT_MS, marginMs) ? timestamp : oldestMs + marginMs;
    }

    /** Returns how old a timestamp a topic with these settings accepts; {@link Long#MAX_VALUE} if any. */
    public static long maxAgeMs(Map<String, String> settings) {
        if ("LogAppendTime".equals(settings.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG))) {
            return Long.MAX_VALUE;
        }
        return SETTINGS.stream()
                .flatMap(name -> Stream.ofNullable(settings.get(name)))
                .mapToLong(value -> Long.parseLong(value.strip()))
                .filter(ageMs -> ageMs != Long.MAX_VALUE)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the strictest limit behind the first node of a stage, if there is any. */
    Optional<Limit> behind(String node) {
        return Optional.ofNullable(byNode.get(node));
    }

    record Limit(String topic, long maxAgeMs) {}
}
