package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the transactions that hide records from a check, as those of a crashed instance do.
 *
 * <p><b>Rule: a transaction hangs once its partition's last stable offset has stood for longer than a broker takes to abort it.</b>
 * Confined to the lock of the {@link DeploymentCheck}.
 */
final class OpenTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTransactions.class);
    private static final long POLL_MS = 100;

    /** By default, a broker looks for expired transactions every 10 s. */
    private static final long ABORT_DELAY_MS = 15_000;

    private final EngineLog log;
    private final Clock clock;
    private final long limitMs;
    private final Map<Map.Entry<TopicPartition, Long>, Long> standsSinceMs = new HashMap<>();

    OpenTransactions(EngineLog log, Clock clock, long transactionTimeoutMs) {
        this.log = log;
        this.clock = clock;
        this.limitMs = transactionTimeoutMs + ABORT_DELAY_MS;
    }

    /** Waits until the present records of a topic are decided, and returns false if a transaction hangs there. */
    boolean awaitEndIn(String topic) {
        List<TopicPartition> partitions = RowSample.partitionsOf(log, topic);
        Map<TopicPartition, Long> ends = log.topics().endOffsets(partitions);
        for (int polls = 0; ; polls++) {
            Map<TopicPartition, Long> open = Maps.filterEntries(
                    log.topics().stableOffsets(partitions),
                    stable -> stable.getValue() < requireNonNull(ends.get(stable.getKey())));
            if (open.isEmpty()) {
                return true;
            }
            long nowMs = clock.monotonicMs();
            open.forEach((partition, offset) -> standsSinceMs.putIfAbsent(Map.entry(partition, offset), nowMs));
            if (open.entrySet().stream()
                    .anyMatch(stable -> nowMs - requireNonNull(standsSinceMs.get(stable)) >= limitMs)) {
                return false;
            }
            if (polls == 0) {
                LOG.info("the check of the deployment waits for the open transactions in {}", open.keySet());
            }
            clock.sleep(POLL_MS);
        }
    }
}
