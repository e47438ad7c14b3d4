package io.streamwright.log.kafka;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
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
 * Implements {@link io.streamwright.log.client.GroupCommitSupport#markerSweep}.
 *
 * <p>A run takes at most two {@code ListOffsets} to each leader. Only a partition whose last stable offset has stayed behind its end
 * since the run before is asked for its transactions.
 *
 * <p>A marker is written only if {@link MarkerRepair} proves its outcome. It then does no harm if a writer repairs the same transaction.
 *
 * <p>Confined to one thread.
 */
final class MarkerSweep implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerSweep.class);

    /** Brokers log each denied request, so a refused one is repeated only after this time. */
    private static final long RETRY_MS = 300_000;

    /** A transaction that its coordinator does not list is reported after so many runs, since a stale broker soon catches up. */
    private static final int RUNS_UNTIL_REPORT = 12;

    private final PartitionLeaders leaders;
    private final OpenPartitions partitions;
    private final MarkerRepair repair;
    private final Predicate<String> ids;
    private final Supplier<Set<TopicPartition>> watched;
    private final Cache<TopicPartition, Boolean> refused = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(RETRY_MS))
            .build();

    private Map<TopicPartition, Long> stableOffsets = Map.of();
    private Multiset<Start> runsUnconfirmed = HashMultiset.create();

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
        Multiset<Start> before = runsUnconfirmed;
        runsUnconfirmed = HashMultiset.create();
        for (TopicPartition partition : partitions.describable(blocked())) {
            for (Open open : findOwn(partition)) {
                var start = new Start(partition, open.firstOffset());
                if (open.state() == State.UNCONFIRMED) {
                    runsUnconfirmed.add(start, before.count(start) + 1);
                }
                if (open.hasOutcome()) {
                    end(open);
                } else if (open.hangs() || runsUnconfirmed.count(start) >= RUNS_UNTIL_REPORT) {
                    refused.put(partition, true);
                    LOG.error("readers are blocked: {}", open.explain());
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

    private List<Open> findOwn(TopicPartition partition) {
        try {
            return repair.find(partition).stream()
                    .filter(open -> ids.test(open.owner()))
                    .toList();
        } catch (KafkaException failure) {
            LOG.debug("cannot tell whose transaction is open in {}", partition, failure);
            if (Refusals.isRefusal(failure)) {
                refused.put(partition, true);
            }
            return List.of();
        }
    }

    private void end(Open open) {
        if (repair.tryEnd(open, LOG::error) == MarkerRepair.Attempt.REFUSED) {
            refused.put(open.partition(), true);
        }
    }

    private record Start(TopicPartition partition, long firstOffset) {}
}
