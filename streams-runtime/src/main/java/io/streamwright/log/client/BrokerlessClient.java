package io.streamwright.log.client;

import io.streamwright.ClientInstanceIds;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Metrics;

/**
 * The answers that hold for every client of a log without brokers. It has no Kafka clients, its calls return at once, and each group has one
 * member. A wrapper that may hold Kafka must implement {@link EngineLog} itself.
 */
public interface BrokerlessClient extends EngineLog {
    @Override
    default LogReader openReader(ReaderOptions options, boolean isBounded) {
        return openReader(options);
    }

    @Override
    default void prepareReader(ReaderOptions options, String topic) {}

    @Override
    default boolean isThrottled() {
        return false;
    }

    @Override
    default TransactionalWriter openWriter(WriterOptions options, Set<String> moreTopics, Optional<String> groupId) {
        return openWriter(options);
    }

    @Override
    default GroupMembership join(MemberOptions options, GroupParticipant participant) {
        SingleMemberRebalances alone = new SingleMemberRebalances(join(options), participant);
        try {
            alone.requestRound();
        } catch (Throwable failure) {
            alone.close();
            throw failure;
        }
        return alone;
    }

    @Override
    default EngineLog forBookkeeping() {
        return this;
    }

    @Override
    default boolean hasSharedGroups() {
        return false;
    }

    @Override
    default Executor blockingCalls() {
        return Runnable::run;
    }

    @Override
    default String consumerClientId(String threadName, ReaderOptions.Purpose purpose) {
        return threadName
                + switch (purpose) {
                    case INPUT -> "-consumer";
                    case RESTORE -> "-restore-consumer";
                    case GLOBAL -> "-global-consumer";
                };
    }

    @Override
    default ClientInstanceIds clientInstanceIds(Duration timeout) {
        return new InstanceIds(Optional.empty(), Map.of(), Map.of());
    }

    @Override
    default void pushMetrics(Metrics registry, String globalThread) {}

    @Override
    default Map<MetricName, ? extends Metric> clientMetrics() {
        return Map.of();
    }

    @Override
    default Map<MetricName, ? extends Metric> unusedClientMetrics() {
        return Map.of();
    }
}
