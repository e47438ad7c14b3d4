package io.streamwright.log.simulated;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Peers;
import io.streamwright.log.simulated.Network.Request;
import io.streamwright.log.simulated.Transaction.Outcome;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** The brokers, as a test sees and disturbs them. Nothing happens in them except in {@link #step}, or in a call that blocks. */
public final class SimulatedCluster {
    public static final long SESSION_TIMEOUT_MS = 4_000;

    final Offsets offsets = new Offsets();
    final Coordinator coordinator;
    private final Map<String, Group> groups = new TreeMap<>();

    private final Timeline timeline = new Timeline();
    private final Network network;
    private final SimulatedTopics topics = new SimulatedTopics(offsets, groups);
    private final List<SimulatedClient> clients = new CopyOnWriteArrayList<>();
    private final Map<Predicate<TopicPartition>, Long> fetchesHeldUntilMs = new HashMap<>();
    private final Map<Request, Predicate<Transaction>> rejections = new EnumMap<>(Request.class);

    private final Map<String, List<Peers.Message>> heartbeats = new HashMap<>();
    private boolean allowsHeartbeats = true;
    private Throttle throttle = (isLastPartition, ageMs) -> true;
    private boolean letsClientsWriteMarkers = true;
    private final Set<String> unreadableTopics = new HashSet<>();
    private final Set<String> sparedTopics = new HashSet<>();
    private long purgesHeldUntilMs;
    private long lastRejectionMs;
    private long appendMs;

    /** Creates a cluster without topics. The seed decides how long messages take. */
    public SimulatedCluster(long seed) {
        network = new Network(new SplittableRandom(seed));
        coordinator = new Coordinator(timeline, network);
    }

    Group group(String id) {
        return groups.computeIfAbsent(id, any -> new Group(timeline));
    }

    public Timeline timeline() {
        return timeline;
    }

    public Network network() {
        return network;
    }

    public LogAdmin topics() {
        return topics;
    }

    /** Connects a process that has this {@code group.instance.id}. */
    public SimulatedClient connect(String instanceId) {
        var client = new SimulatedClient(this, instanceId);
        clients.add(client);
        return client;
    }

    /** Takes each request, marker and rebalance one stage further that is due, and returns whether there was any. */
    public boolean step() {
        boolean worked = coordinator.step();
        worked |= topics.step();
        for (SimulatedClient client : clients) {
            worked |= client.step();
        }
        clients.removeIf(SimulatedClient::hasEnded);
        for (Group group : groups.values()) {
            worked |= group.step();
        }
        return worked;
    }

    /** Returns whether no request, transaction, rebalance or disturbance is under way. */
    public boolean isIdle() {
        fetchesHeldUntilMs.values().removeIf(untilMs -> untilMs <= timeline.elapsedMs());
        return fetchesHeldUntilMs.isEmpty()
                && isGroupStable()
                && coordinator.isIdle()
                && clients.stream().allMatch(SimulatedClient::isIdle);
    }

    /** Returns whether all partitions can be read and written. */
    public boolean isAvailable() {
        return partitions().stream().allMatch(partition -> partition.isWritable() && servesFetches(partition));
    }

    public boolean hasOpenTransactions() {
        return partitions().stream().anyMatch(partition -> partition.stableOffset() < partition.endOffset());
    }

    /** Returns whether all members run, have their assignment and want no other. */
    public boolean isGroupStable() {
        return groups.values().stream().allMatch(Group::isStable)
                && clients.stream().allMatch(SimulatedClient::isCurrent);
    }

    /** Returns whether the last transaction of an id is decided, but lacks markers. */
    public boolean isEnding(String transactionalId) {
        return coordinator.find(transactionalId).orElseThrow().isEnding();
    }

    // ---- contents

    /** Returns a partition of a topic, or throws the exception of Kafka's clients if there is none. */
    public Partition partition(TopicPartition name) {
        return topics.get(name);
    }

    Optional<Partition> find(TopicPartition name) {
        return topics.find(name);
    }

    /** Returns the partition that holds the offsets of all groups. */
    public Partition offsetsPartition() {
        return offsets.partition;
    }

    public List<Partition> partitions() {
        return Stream.concat(topics.all().stream(), Stream.of(offsets.partition))
                .toList();
    }

    /** Writes one transaction of another application, which no disturbance affects. */
    public void write(Map<TopicPartition, List<LogRecord>> records) {
        var transaction = new Transaction("input", null);
        transaction.outcome = Outcome.COMMITTED;
        records.forEach((name, ofPartition) -> {
            ofPartition.forEach(record -> partition(name).append(transaction, record));
            partition(name).appendMarker(transaction.id, Outcome.COMMITTED);
        });
    }

    /** Returns a group's offsets that have their marker. */
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(String groupId) {
        return offsets.committed(groupId);
    }

    /** Calls a listener at the last moment before the coordinator decides to commit a transaction. */
    public void beforeEachCommit(Consumer<Transaction> listener) {
        coordinator.beforeEachCommit(listener);
    }

    /** Returns the records of a group's heartbeat topic, if clients may use it. */
    public List<Peers.Message> heartbeats(String groupId) {
        if (!allowsHeartbeats) {
            throw new TopicAuthorizationException(Set.of("heartbeats"));
        }
        return heartbeats.computeIfAbsent(groupId, any -> new ArrayList<>());
    }

    // ---- disturbances

    /** Lets the brokers' default retention pass for the topics with a prefix. It spares compacted ones and those with their own. */
    public void expire(String prefix) {
        for (Partition partition : topics.all()) {
            TopicSpec topic = topics.describe(partition.name().topic()).orElseThrow();
            if (topic.name().startsWith(prefix)
                    && topic.config().getOrDefault("cleanup.policy", "delete").contains("delete")
                    && !topic.config().containsKey("retention.ms")) {
                partition.deleteBefore(partition.stableOffset());
            }
        }
    }

    /** Compacts the topics that allow it at once. */
    public void compact() {
        for (Partition partition : topics.all()) {
            Map<String, String> config =
                    topics.describe(partition.name().topic()).orElseThrow().config();
            if (config.getOrDefault("cleanup.policy", "").contains("compact")
                    && !sparedTopics.contains(partition.name().topic())
                    && !config.containsKey("min.compaction.lag.ms")) {
                partition.compact();
            }
        }
    }

    /** Leaves a topic to {@link Partition#clean}. */
    public void spareFromCompaction(String topic) {
        sparedTopics.add(topic);
    }

    public void deleteOffsets() {
        topics.names().forEach(offsets::removeTopic);
    }

    public void allowHeartbeats(boolean allows) {
        allowsHeartbeats = allows;
    }

    /** Ends the session of an instance, as its timeout would. */
    public void expel(String groupId, String instanceId) {
        group(groupId).remove(instanceId);
    }

    /** Serves no fetches of some partitions for a while. */
    public void holdFetches(Predicate<TopicPartition> partitions, long durationMs) {
        fetchesHeldUntilMs.put(partitions, timeline.elapsedMs() + durationMs);
    }

    boolean servesFetches(Partition partition) {
        for (Map.Entry<Predicate<TopicPartition>, Long> hold : fetchesHeldUntilMs.entrySet()) {
            if (timeline.elapsedMs() < hold.getValue() && hold.getKey().test(partition.name())) {
                return false;
            }
        }
        return partition.hasLeader();
    }

    /** Fails the offsets or the commit request of some transactions with an abortable error. */
    public void reject(Request kind, Predicate<Transaction> transactions) {
        rejections.put(kind, transactions);
    }

    void checkRejection(Request kind, Transaction transaction) {
        if (transaction.outcome == Outcome.UNDECIDED
                && rejections.getOrDefault(kind, any -> false).test(transaction)) {
            timeline.note(transaction + " is rejected");
            lastRejectionMs = timeline.elapsedMs();
            throw new TransactionAbortableException("the brokers have rejected " + transaction);
        }
    }

    public long lastRejectionMs() {
        return lastRejectionMs;
    }

    /** Makes each record of a committer take this long, as compression or an interceptor does. */
    public void slowDownAppends(long durationMs) {
        appendMs = durationMs;
    }

    long appendMs() {
        return appendMs;
    }

    public void throttle(Throttle newThrottle) {
        throttle = newThrottle;
    }

    Throttle throttle() {
        return throttle;
    }

    /** Takes away the ACL with which clients write skipped markers, which leaves them to {@link #writeSkippedMarkers}. */
    public void forbidWritingMarkers() {
        letsClientsWriteMarkers = false;
    }

    public boolean letsClientsWriteMarkers() {
        return letsClientsWriteMarkers;
    }

    /** Takes away READ on a topic, so that clients cannot see whose transactions are open there. */
    public void forbidDescribingProducers(String topic) {
        unreadableTopics.add(topic);
    }

    boolean describesProducers(Partition partition) {
        return !unreadableTopics.contains(partition.name().topic());
    }

    /** Lets another application keep a transaction open in a partition, and then abort it. */
    public void holdForeignTransaction(Partition partition, long durationMs) {
        var transaction = new Transaction("foreign-" + partition.endOffset(), null);
        transaction.outcome = Outcome.ABORTED;
        partition.append(transaction, new LogRecord(0, 0, null, null, LogRecord.NO_HEADERS));
        timeline.after(durationMs, () -> partition.appendMarker(transaction.id, Outcome.ABORTED));
    }

    /** Lets the leaders hold each request to delete records for a while, as they do for a follower that has lost its disk. */
    public void holdPurges(long durationMs) {
        purgesHeldUntilMs = timeline.elapsedMs() + durationMs;
    }

    public long purgesHeldUntilMs() {
        return purgesHeldUntilMs;
    }

    /** Repairs the available partitions as an administrator would, with the outcomes that the coordinator still knows. */
    public void writeSkippedMarkers() {
        coordinator
                .transactionalIds()
                .forEach(id -> coordinator.find(id).orElseThrow().writeSkippedMarkers());
    }

    /** Slows down available partitions. */
    public interface Throttle {
        /**
         * Returns whether a partition accepts one more record of a transaction now.
         *
         * @param isLastPartition whether the transaction's last record goes there
         * @param ageMs the time since the transaction began
         */
        boolean accepts(boolean isLastPartition, long ageMs);
    }
}
