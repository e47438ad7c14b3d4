package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.AuthorizedOperations.OFFSETS_TOPIC;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.kafka.PartitionLeaders.Responses;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** Finds out in which partitions transactions are open. Thread-safe. */
final class OpenPartitions {
    private final AdminRequests requests;
    private final PartitionLeaders leaders;

    /** The topics whose leaders have lately refused to describe producers. The admin client logs each refusal as an error. */
    private final Cache<String, Boolean> undescribed =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /** Whether the offsets topic exists and may be described. A listing tells that without a denial in the audit log. */
    private final Supplier<KafkaFuture<Boolean>> listsOffsetsTopic =
            Suppliers.memoizeWithExpiration(this::listOffsetsTopic, 1, TimeUnit.MINUTES);

    // Volatile: set by any thread that settles ids. The count is 0 until it is known, and then never changes.
    private volatile boolean wasHidden;
    private volatile int offsetsPartitions;

    OpenPartitions(AdminRequests requests, PartitionLeaders leaders) {
        this.requests = requests;
        this.leaders = leaders;
    }

    /** Returns the partitions of a writer's transaction. */
    Set<TopicPartition> of(TransactionTargets transaction) {
        Set<TopicPartition> all = new HashSet<>(transaction.partitions());
        transaction.group().flatMap(this::offsetsPartition).ifPresent(all::add);
        return all;
    }

    /** Returns the partitions that a writer with this load may have written. */
    Set<TopicPartition> of(WriterLoad load, Set<String> moreTopics, Optional<String> group) {
        Set<TopicPartition> all =
                leaders.existing(Sets.union(Sets.union(load.topics(), load.changelogs()), moreTopics));
        group.flatMap(this::offsetsPartition).ifPresent(all::add);
        return all;
    }

    /** Returns the partition that holds a group's offsets; empty if its topic may not be described. */
    Optional<TopicPartition> offsetsPartition(String group) {
        if (offsetsPartitions == 0 && seesOffsetsTopic()) {
            offsetsPartitions = leaders.existing(Set.of(OFFSETS_TOPIC)).size();
        }
        int count = offsetsPartitions;
        int hash = (int) (Math.abs((long) group.hashCode()) & Integer.MAX_VALUE); // as the brokers compute it
        return count == 0 ? Optional.empty() : Optional.of(new TopicPartition(OFFSETS_TOPIC, hash % count));
    }

    /** Waits only for the first listing, because a large cluster takes long over each. */
    private boolean seesOffsetsTopic() {
        if (!wasHidden) {
            boolean sees = KafkaFailures.await(listOffsetsTopic());
            wasHidden = !sees;
            return sees;
        }
        KafkaFuture<Boolean> latest = listsOffsetsTopic.get();
        return latest.isDone() && !latest.isCompletedExceptionally() && KafkaFailures.await(latest);
    }

    private KafkaFuture<Boolean> listOffsetsTopic() {
        return AuthorizedOperations.listInternal(requests.admin(), OFFSETS_TOPIC);
    }

    /** Asks each partition for its open transactions, or else for its last stable offset. */
    Survey survey(Set<TopicPartition> partitions) {
        Set<TopicPartition> describable = describable(partitions);
        var options = new DescribeProducersOptions().timeoutMs(requests.timeoutMs());
        var described =
                leaders.ask(describable, asked -> requests.admin().describeProducers(asked, options)::partitionResult);
        described.refused().forEach(partition -> undescribed.put(partition.topic(), true));
        Responses<Long> stable = leaders.latestOffsets(
                Sets.union(Sets.difference(partitions, describable), described.refused()),
                IsolationLevel.READ_COMMITTED);

        Map<TopicPartition, List<ProducerState>> open = new HashMap<>();
        described
                .results()
                .forEach((partition, state) -> open.put(
                        partition,
                        state.activeProducers().stream()
                                .filter(producer ->
                                        producer.currentTransactionStartOffset().isPresent())
                                .toList()));
        Sets.filter(stable.refused(), leaders::isDeleted).forEach(partition -> open.put(partition, List.of()));
        return new Survey(open, stable.results(), Sets.difference(stable.refused(), open.keySet()));
    }

    /** Returns those of the partitions that are expected to tell whose transactions are open there. */
    Set<TopicPartition> describable(Set<TopicPartition> partitions) {
        return leaders.readable(partitions).stream()
                .filter(partition -> undescribed.getIfPresent(partition.topic()) == null)
                .collect(Collectors.toSet());
    }

    /**
     * What some partitions have shown. A partition that is in no part is unavailable.
     *
     * @param open the producers that have an open transaction
     * @param stableOffsets of the partitions that do not describe their producers
     * @param refused the partitions that tell neither
     */
    record Survey(
            Map<TopicPartition, List<ProducerState>> open,
            Map<TopicPartition, Long> stableOffsets,
            Set<TopicPartition> refused) {}
}
