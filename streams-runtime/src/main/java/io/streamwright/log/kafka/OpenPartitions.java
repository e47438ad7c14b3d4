package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.AuthorizedOperations.OFFSETS_TOPIC;
import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.client.Refusals;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the leaders of partitions which transactions are open there. Thread-safe. */
final class OpenPartitions {
    /** After this time a broker or partition counts as unavailable. */
    static final int TIMEOUT_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(OpenPartitions.class);
    private static final long END_UNKNOWN = -1;

    private final Admin admin;

    /**
     * Whether this client may describe the producers of a topic. Metadata tells that, whereas the admin client would log
     * each refusal as an error. It is looked up again now and then, because ACLs change.
     */
    private final Cache<String, Boolean> readable =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /** The unreadable partitions that were unavailable, with the end offset that each had when it came back. */
    private final Map<TopicPartition, Long> suspects = new ConcurrentHashMap<>();

    /**
     * The partitions that did not respond, or had no leader. They are asked again only when metadata shows one, because
     * the admin client would search for it without a backoff, and also for that of a deleted topic.
     */
    private final Set<TopicPartition> silent = ConcurrentHashMap.newKeySet();

    /** The partition count of the offsets topic; 0 while it does not exist or may not be described. */
    private final IntSupplier offsetsPartitions =
            Suppliers.memoizeWithExpiration(this::countOffsetsPartitions, 1, TimeUnit.MINUTES)::get;

    // Volatile: set by any thread that settles ids.
    private volatile boolean seesOffsetsTopic;

    OpenPartitions(Admin admin) {
        this.admin = admin;
    }

    /** Returns the partitions of a writer's transaction. */
    Set<TopicPartition> of(TransactionTargets transaction) {
        Set<TopicPartition> all = new HashSet<>(transaction.partitions());
        transaction.group().flatMap(this::offsetsPartition).ifPresent(all::add);
        return all;
    }

    /** Returns the partitions that a writer with this load may have written. */
    Set<TopicPartition> of(WriterLoad load, Set<String> moreTopics, Optional<String> group) {
        Set<TopicPartition> all = existing(Sets.union(Sets.union(load.topics(), load.changelogs()), moreTopics));
        group.flatMap(this::offsetsPartition).ifPresent(all::add);
        return all;
    }

    private int countOffsetsPartitions() {
        seesOffsetsTopic = seesOffsetsTopic || AuthorizedOperations.listsInternal(admin, OFFSETS_TOPIC);
        return seesOffsetsTopic ? existing(Set.of(OFFSETS_TOPIC)).size() : 0;
    }

    /** Returns the partition that holds a group's offsets; empty if its topic may not be described. */
    Optional<TopicPartition> offsetsPartition(String group) {
        int count = offsetsPartitions.getAsInt();
        int hash = (int) (Math.abs((long) group.hashCode()) & Integer.MAX_VALUE); // as the brokers compute it
        return count == 0 ? Optional.empty() : Optional.of(new TopicPartition(OFFSETS_TOPIC, hash % count));
    }

    /** Returns the partitions of the topics that exist and may be described, and notes their leaders and ACLs. */
    Set<TopicPartition> existing(Set<String> topics) {
        Set<TopicPartition> found = new HashSet<>();
        var described = admin.describeTopics(
                Set.copyOf(topics),
                new DescribeTopicsOptions().includeAuthorizedOperations(true).timeoutMs(TIMEOUT_MS));
        for (String topic : topics) {
            try {
                TopicDescription description = await(described.topicNameValues(), topic);
                Set<AclOperation> allowed = description.authorizedOperations();
                readable.put(topic, allowed == null || allowed.isEmpty() || allowed.contains(AclOperation.READ));
                for (TopicPartitionInfo info : description.partitions()) {
                    var partition = new TopicPartition(topic, info.partition());
                    found.add(partition);
                    if (info.leader() == null || info.leader().isEmpty()) {
                        silent.add(partition);
                    } else {
                        silent.remove(partition);
                    }
                }
            } catch (UnknownTopicOrPartitionException | InvalidTopicException | AuthorizationException absent) {
                LOG.debug("cannot look for a hanging transaction in {}", topic, absent);
            }
        }
        return found;
    }

    /** Returns the producers with an open transaction, by partition. A partition that cannot tell now is left out. */
    Map<TopicPartition, List<ProducerState>> openTransactions(Set<TopicPartition> partitions) {
        Set<TopicPartition> deleted = new HashSet<>(Sets.filter(
                partitions,
                partition -> silent.contains(partition) || readable.getIfPresent(partition.topic()) == null));
        if (!deleted.isEmpty()) {
            deleted.removeAll(
                    existing(deleted.stream().map(TopicPartition::topic).collect(Collectors.toSet())));
            silent.removeAll(deleted);
        }
        Set<TopicPartition> existing = Sets.difference(partitions, deleted);
        Map<TopicPartition, List<ProducerState>> open = describeProducers(Set.copyOf(
                Sets.filter(existing, partition -> !isUnreadable(partition) && !silent.contains(partition))));
        Set<TopicPartition> trusted = withoutHangingTransaction(Set.copyOf(Sets.filter(existing, this::isUnreadable)));
        Sets.union(deleted, trusted).forEach(partition -> open.put(partition, List.of()));
        return open;
    }

    private Map<TopicPartition, List<ProducerState>> describeProducers(Set<TopicPartition> partitions) {
        Map<TopicPartition, List<ProducerState>> open = new HashMap<>();
        if (!partitions.isEmpty()) {
            var described = admin.describeProducers(partitions, new DescribeProducersOptions().timeoutMs(TIMEOUT_MS));
            for (TopicPartition partition : partitions) {
                try {
                    open.put(
                            partition,
                            await(described.partitionResult(partition)).activeProducers().stream()
                                    .filter(producer -> producer.currentTransactionStartOffset()
                                            .isPresent())
                                    .toList());
                    suspects.remove(partition);
                } catch (ApiException failure) {
                    LOG.debug("{} does not describe its producers", partition, failure);
                    if (Refusals.isRefusal(failure)) {
                        readable.put(partition.topic(), false);
                    } else {
                        silent.add(partition);
                    }
                }
            }
        }
        return open;
    }

    boolean isUnreadable(TopicPartition partition) {
        return Boolean.FALSE.equals(readable.getIfPresent(partition.topic()));
    }

    /**
     * Without the READ ACL, only offsets show a hanging transaction, and not whose it is. So a partition is trusted while
     * its leader responds. After an outage, its last stable offset must pass all records from before.
     */
    private Set<TopicPartition> withoutHangingTransaction(Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> stable =
                latestOffsets(Sets.difference(partitions, silent).immutableCopy(), IsolationLevel.READ_COMMITTED);
        Set<TopicPartition> returned =
                Sets.filter(stable.keySet(), partition -> Objects.equals(suspects.get(partition), END_UNKNOWN));
        suspects.putAll(latestOffsets(Set.copyOf(returned), IsolationLevel.READ_UNCOMMITTED));
        for (TopicPartition partition : partitions) {
            Long offset = stable.get(partition);
            if (offset != null) {
                suspects.computeIfPresent(partition, (any, end) -> end != END_UNKNOWN && offset >= end ? null : end);
            } else if (suspects.put(partition, END_UNKNOWN) == null) {
                LOG.warn(
                        "{} is unavailable, and may miss a transaction's marker. If it stays blocked when it is back, {}",
                        partition,
                        MarkerRepair.advice(partition));
            }
        }
        return Sets.difference(partitions, suspects.keySet()).immutableCopy();
    }

    /** Returns the latest offsets of those partitions that have a leader which responds. */
    Map<TopicPartition, Long> availableOffsets(Set<TopicPartition> partitions, IsolationLevel isolation) {
        Set<String> doubtful = partitions.stream()
                .filter(silent::contains)
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        if (!doubtful.isEmpty()) {
            existing(doubtful);
        }
        return latestOffsets(Sets.difference(partitions, silent).immutableCopy(), isolation);
    }

    private Map<TopicPartition, Long> latestOffsets(Set<TopicPartition> partitions, IsolationLevel isolation) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (!partitions.isEmpty()) {
            var listed = admin.listOffsets(
                    Maps.toMap(partitions, any -> OffsetSpec.latest()),
                    new ListOffsetsOptions(isolation).timeoutMs(TIMEOUT_MS));
            for (TopicPartition partition : partitions) {
                try {
                    offsets.put(
                            partition, await(listed.partitionResult(partition)).offset());
                } catch (ApiException unavailable) {
                    LOG.debug("{} does not list its offsets", partition, unavailable);
                    silent.add(partition);
                }
            }
        }
        return offsets;
    }
}
