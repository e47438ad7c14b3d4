package io.streamwright.log.simulated;

import com.google.common.collect.Maps;
import io.streamwright.log.LogRecord;
import io.streamwright.log.PartialTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.OffsetQuery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;

/** The topics of the cluster, and the admin requests for them. */
final class SimulatedTopics implements PartialTopics {
    private final Offsets offsets;
    private final Map<String, Group> groups;
    private final Map<String, TopicSpec> specs = new TreeMap<>();
    private final Map<TopicPartition, Partition> partitions = new TreeMap<>(Partition.ORDER);
    private final List<Lookup> waitingForLeaders = new ArrayList<>();
    private final Map<String, Uuid> ids = new HashMap<>();
    private long created;

    SimulatedTopics(Offsets offsets, Map<String, Group> groups) {
        this.groups = groups;
        this.offsets = offsets;
    }

    Optional<Partition> find(TopicPartition name) {
        return Optional.ofNullable(partitions.get(name));
    }

    Partition get(TopicPartition name) {
        return find(name).orElseThrow(() -> new UnknownTopicOrPartitionException(name + " does not exist"));
    }

    Collection<Partition> all() {
        return partitions.values();
    }

    private List<Partition> partitionsOf(String topic) {
        return IntStream.range(0, describe(topic).map(TopicSpec::partitions).orElse(0))
                .mapToObj(number -> get(new TopicPartition(topic, number)))
                .toList();
    }

    /** Responds to the lookups whose partitions have a leader again, and returns whether there were any. */
    boolean step() {
        if (waitingForLeaders.isEmpty()) {
            return false;
        }
        List<Lookup> ready = waitingForLeaders.stream()
                .filter(lookup -> lookup.partition.hasLeader())
                .toList();
        waitingForLeaders.removeAll(ready);
        ready.forEach(Lookup::respond);
        return !ready.isEmpty();
    }

    @Override
    public boolean areMadeByOthers() {
        return true;
    }

    @Override
    public Set<String> names() {
        return Set.copyOf(specs.keySet());
    }

    @Override
    public Optional<TopicSpec> describe(String topic) {
        return Optional.ofNullable(specs.get(topic));
    }

    @Override
    public void create(TopicSpec spec) {
        if (specs.putIfAbsent(spec.name(), spec) != null) {
            throw new TopicExistsException(spec.name());
        }
        offsets.removeTopic(spec.name()); // of a deleted topic
        ids.put(spec.name(), new Uuid(1, ++created));
        growTo(spec.name(), spec.partitions());
    }

    @Override
    public void growTo(String topic, int count) {
        specs.compute(topic, (name, spec) -> new TopicSpec(name, Math.max(count, spec.partitions()), spec.config()));
        for (int number = 0; number < count; number++) {
            partitions.computeIfAbsent(new TopicPartition(topic, number), Partition::new);
        }
    }

    @Override
    public Map<String, Uuid> topicIds(Collection<String> topics) {
        return Map.copyOf(Maps.filterKeys(ids, topics::contains));
    }

    @Override
    public boolean hasMembers(String groupId) {
        return groups.containsKey(groupId) && !groups.get(groupId).instanceIds().isEmpty();
    }

    @Override
    public void deleteGroup(String groupId) {
        requireLeader(offsets.partition);
        if (hasMembers(groupId)) {
            throw new GroupNotEmptyException(groupId);
        }
        offsets.removeGroup(groupId);
    }

    @Override
    public boolean listsAllGroups() {
        return true;
    }

    @Override
    public boolean canDelete() {
        return true;
    }

    @Override
    public void delete(String topic) {
        partitionsOf(topic)
                .forEach(partition -> partitions.remove(partition.name()).delete());
        specs.remove(topic);
    }

    @Override
    public void deleteRecordsBefore(Map<TopicPartition, Long> before) {
        before.forEach((name, offset) -> {
            if (offset > get(name).endOffset()) {
                throw new OffsetOutOfRangeException(name + " has no offset " + offset);
            }
        });
        Maps.filterKeys(before, name -> get(name).hasLeader())
                .forEach((name, offset) -> get(name).deleteBefore(offset));
        before.keySet().forEach(name -> requireLeader(get(name)));
    }

    private static void requireLeader(Partition partition) {
        if (!partition.hasLeader()) {
            throw new TimeoutException(partition + " has no leader");
        }
    }

    // ---- offsets of partitions

    @Override
    public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> names) {
        return await(names, OffsetQuery.START);
    }

    @Override
    public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> names) {
        return await(names, OffsetQuery.STABLE);
    }

    @Override
    public OptionalLong intactEndOffset(TopicPartition partition, long startOffset, long endOffset) {
        requireLeader(get(partition));
        return OptionalLong.of(LongStream.range(startOffset, endOffset)
                .filter(get(partition)::isCompacted)
                .findFirst()
                .orElse(endOffset));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> names) {
        return await(names, OffsetQuery.END);
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> names, long timestampMs) {
        return await(names, OffsetQuery.at(timestampMs));
    }

    private Map<TopicPartition, Long> await(Collection<TopicPartition> names, OffsetQuery query) {
        names.forEach(name -> requireLeader(get(name)));
        return Map.copyOf(Maps.transformValues(requestOffsets(names, query), CompletableFuture::join));
    }

    @Override
    public Map<TopicPartition, CompletableFuture<Long>> requestOffsets(
            Collection<TopicPartition> names, OffsetQuery query) {
        Map<TopicPartition, CompletableFuture<Long>> results = new HashMap<>();
        for (Partition partition : names.stream().map(this::get).toList()) {
            var lookup = new Lookup(partition, query, new Response());
            results.put(partition.name(), lookup.result);
            if (partition.hasLeader()) {
                lookup.respond();
            } else {
                waitingForLeaders.add(lookup);
            }
        }
        return results;
    }

    // ---- offsets of groups

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(String groupId, Collection<TopicPartition> names) {
        requireLeader(offsets.partition);
        if (!offsets.areStable(groupId, names)) {
            throw new UnstableOffsetCommitException("a transaction is pending on the offsets of " + names);
        }
        return lastCommittedOffsets(groupId, Set.copyOf(names));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> lastCommittedOffsets(String groupId) {
        requireLeader(offsets.partition);
        return new HashMap<>(Maps.filterKeys(offsets.committed(groupId), partitions::containsKey));
    }

    /** No simulated time passes while a thread waits for this, so a limited wait ends at once. */
    private static final class Response extends CompletableFuture<Long> {
        @Override
        public Long get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, java.util.concurrent.TimeoutException {
            return super.get(0, unit);
        }
    }

    private record Lookup(Partition partition, OffsetQuery query, CompletableFuture<Long> result) {
        void respond() {
            result.complete(
                    switch (query.kind()) {
                        case START -> partition.startOffset();
                        case STABLE -> partition.stableOffset();
                        case END -> partition.endOffset();
                        case TIMESTAMP ->
                            partition.read(partition.startOffset(), Integer.MAX_VALUE).records().stream()
                                    .filter(record -> record.timestamp() >= query.timestampMs())
                                    .mapToLong(LogRecord::offset)
                                    .findFirst()
                                    .orElse(partition.stableOffset());
                    });
        }
    }
}
