package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * Detects that one consumer's request timeout ends fetches that only need more time, as on a slow link or from remote storage. The consumer would
 * repeat them for ever, and reports nothing but its metrics.
 *
 * <p><b>Rule:</b> fetches are cut off if a broker twice in a row falls silent for seconds, leaves a request unanswered, and then responds again. The
 * consumer has then reconnected, and has sent the same fetch. A frozen broker, for which the timeout is short, does not respond in between.
 *
 * <p>Confined to the reading thread.
 */
final class CutOffFetches {
    private static final long SAMPLE_INTERVAL_MS = 1_000;
    private static final int MIN_SILENT_SAMPLES = 3;
    /** The responses of a new connection's handshake can be spread over this many samples. */
    private static final int MAX_HANDSHAKE_SAMPLES = 3;

    private final Clock clock;
    private final Map<String, Broker> brokers = new HashMap<>();
    private long sampledAtMs;

    CutOffFetches(Clock clock) {
        this.clock = clock;
        this.sampledAtMs = clock.monotonicMs();
    }

    /** Notes a poll, and returns whether fetches are cut off. */
    boolean areSeenIn(Consumer<?, ?> consumer) {
        long nowMs = clock.monotonicMs();
        if (nowMs - sampledAtMs < SAMPLE_INTERVAL_MS) {
            return false;
        }
        sampledAtMs = nowMs;
        Map<MetricName, ? extends Metric> metrics = consumer.metrics();
        Map<String, Long> requests = totalsByBroker(metrics, "request-total");
        boolean isCutOff = false;
        for (var responses : totalsByBroker(metrics, "response-total").entrySet()) {
            isCutOff |= brokers.computeIfAbsent(responses.getKey(), _ -> new Broker())
                    .sample(requests.getOrDefault(responses.getKey(), 0L), responses.getValue());
        }
        return isCutOff;
    }

    private static Map<String, Long> totalsByBroker(Map<MetricName, ? extends Metric> metrics, String name) {
        Map<String, Long> totals = new HashMap<>();
        metrics.forEach((key, metric) -> {
            if (key.name().equals(name) && key.group().equals("consumer-node-metrics")) {
                totals.put(key.tags().getOrDefault("node-id", ""), ((Number) metric.metricValue()).longValue());
            }
        });
        return totals;
    }

    /** The samples of one broker. */
    private static final class Broker {
        private long responses;
        private long unanswered;
        private int silentSamples;
        /** The samples with responses since the last silence. */
        private long activeSamples = Integer.MAX_VALUE;

        private long unansweredInLastSilence;

        boolean sample(long requestsNow, long responsesNow) {
            if (responsesNow == responses) {
                silentSamples++;
                return false;
            }
            long unansweredNow = requestsNow - responsesNow;
            boolean isCutOff = false;
            if (silentSamples >= MIN_SILENT_SAMPLES) {
                // One more can be in flight to a broker whose partitions were only paused.
                isCutOff = activeSamples <= MAX_HANDSHAKE_SAMPLES && unansweredNow >= unansweredInLastSilence + 2;
                unansweredInLastSilence = unanswered;
                activeSamples = 0;
            }
            activeSamples++;
            silentSamples = 0;
            responses = responsesNow;
            unanswered = unansweredNow;
            return isCutOff;
        }
    }
}
