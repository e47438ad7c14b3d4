package io.streamwright.log.kafka;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.kafka.MarkerRepair.Open;
import io.streamwright.log.kafka.MarkerRepair.State;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link io.streamwright.log.GroupCommitSupport#markerSweep}.
 *
 * <p>A run takes at most two {@code ListOffsets} to each leader. Only a partition whose last stable offset has stayed behind its end
 * since the run before is asked for its transactions.
 *
 * <p>A marker is written only if two runs in a row find it missing. A writer that still has the id repairs it sooner, and then begins its
 * next transaction, which a second marker could end.
 *
 * <p>Confined to one thread.
 */
final class MarkerSweep implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerSweep.class);

    /** Brokers log each denied request, so a refused one is repeated only after this time. */
    private static final long RETRY_MS = 300_000;

    private final PartitionLeaders leaders;
    private final OpenPartitions partitions;
    private final MarkerRepair repair;
    private final Predicate<String> ids;
    private final Supplier<Set<TopicPartition>> watched;
    private final Cache<TopicPartition, Boolean> refused = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(RETRY_MS))
            .build();

    private Map<TopicPartition, Long> stableOffsets = Map.of();
    private Set<Hanging> hanging = Set.of();

    MarkerSweep(
            PartitionLeaders leaders,
            OpenPartitions partitions,
            MarkerRepair repair,
            Predicate<String> ids,
            Supplier<Set<TopicPartition>> lookup) {
        this.leaders = leaders;
        this.partitions = partitions;
        this.repair = repair;
        this.ids = ids;
        this.watched = Suppliers.memoizeWithExpiration(lookup::get, RETRY_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        Set<Hanging> before = hanging;
        hanging = new HashSet<>();
        for (TopicPartition partition : partitions.describable(blocked())) {
            for (Open open : findHanging(partition)) {
                var found = new Hanging(partition, open.firstOffset());
                hanging.add(found);
                if (before.contains(found)) {
                    end(partition, open);
                }
            }
        }
    }

    private Set<TopicPartition> blocked() {
        Set<TopicPartition> asked = new HashSet<>(watched.get());
        asked.removeAll(refused.asMap().keySet());
        var stable = leaders.latestOffsets(asked, IsolationLevel.READ_COMMITTED);
        stable.refused().forEach(partition -> refused.put(partition, true));
        Map<TopicPartition, Long> unmoved =
                Maps.difference(stableOffsets, stable.results()).entriesInCommon();
        stableOffsets = Map.copyOf(stable.results());
        Set<TopicPartition> blocked = new HashSet<>();
        leaders.latestOffsets(unmoved.keySet(), IsolationLevel.READ_UNCOMMITTED)
                .results()
                .forEach((partition, endOffset) -> {
                    if (unmoved.getOrDefault(partition, endOffset) < endOffset) {
                        blocked.add(partition);
                    }
                });
        return blocked;
    }

    private List<Open> findHanging(TopicPartition partition) {
        try {
            return repair.find(partition).stream()
                    .filter(open -> open.hangs() && ids.test(open.owner()))
                    .toList();
        } catch (KafkaException failure) {
            LOG.debug("cannot tell whose transaction is open in {}", partition, failure);
            if (Refusals.isRefusal(failure)) {
                refused.put(partition, true);
            }
            return List.of();
        }
    }

    private void end(TopicPartition partition, Open open) {
        String finding = open.describe(partition) + ", but a broker skipped its marker (KAFKA-20734)";
        if (open.state() == State.FORGOTTEN) {
            refused.put(partition, true);
            LOG.error("{}. Its readers wait; see docs/operate/kafka.md#skipped-markers", finding);
            return;
        }
        try {
            EndMarkers.write(
                    repair.admin(), partition, open.producer(), open.state() == State.COMMITTED, repair.timeoutMs());
            LOG.warn("{}; the marker was written", finding);
        } catch (KafkaException failure) {
            if (Refusals.isRefusal(failure)) {
                refused.put(partition, true);
            }
            LOG.error(
                    "{}, and it cannot be written: {}. Its readers wait, so {}",
                    finding,
                    failure.toString(),
                    MarkerRepair.advice(partition));
        }
    }

    private record Hanging(TopicPartition partition, long firstOffset) {}
}
