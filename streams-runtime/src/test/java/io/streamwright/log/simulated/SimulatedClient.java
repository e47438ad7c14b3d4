package io.streamwright.log.simulated;

import io.streamwright.log.PartialClient;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Network.Loss;
import io.streamwright.log.simulated.Network.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** The connection of one process to the cluster. While it is paused, and once it is dead, it sends and receives nothing. */
public final class SimulatedClient implements PartialClient, GroupCommitSupport {
    private final SimulatedCluster cluster;
    private final String instanceId;
    private final List<SimulatedWriter> writers = new ArrayList<>();

    /** By transactional id, the writer whose last transaction has not been settled yet. */
    private final Map<String, SimulatedWriter> lastWriters = new HashMap<>();

    private final Map<String, Doubt> doubts = new HashMap<>();
    private final Map<String, Set<TopicPartition>> inDoubt = new HashMap<>();
    private final LogAdmin topics;
    private final AdminConnection proofs;
    private AdminConnection purges;

    /** Null before the client joins. */
    private SimulatedMember member;

    private long pausedUntilMs;
    private long mutedUntilMs;
    private long cutOffUntilMs;
    private long throttleTimeMs;
    private boolean isDead;
    private int writersOpened;

    SimulatedClient(SimulatedCluster cluster, String instanceId) {
        this.cluster = cluster;
        this.instanceId = instanceId;
        this.proofs = new AdminConnection(cluster.timeline());
        this.purges = new AdminConnection(cluster.timeline());
        this.topics = Proxies.around(
                LogAdmin.class,
                cluster.topics(),
                (method, arguments, call) -> method.equals("deleteRecordsBefore")
                        ? purges.send(cluster.purgesHeldUntilMs(), call)
                        : call.get());
    }

    /** Lets purges share the connection on which ids are settled, which the client for Kafka must not do. */
    public void useOneAdminConnection() {
        purges = proofs;
    }

    /** Returns its {@code group.instance.id}. */
    public String instanceId() {
        return instanceId;
    }

    public void pause(long durationMs) {
        pausedUntilMs = Math.max(pausedUntilMs, cluster.timeline().elapsedMs() + durationMs);
    }

    /** Loses its heartbeats to its peers, so that they suspect it although it works. */
    public void loseHeartbeats(long durationMs) {
        mutedUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    boolean losesHeartbeats() {
        return cluster.timeline().elapsedMs() < mutedUntilMs;
    }

    /** Lets the brokers report this delay for its heartbeats, as under a quota. */
    public void throttle(long timeMs) {
        throttleTimeMs = timeMs;
    }

    long throttleTimeMs() {
        return throttleTimeMs;
    }

    /** Cuts it off from the broker that takes its records. It still reaches the coordinators. */
    public void cutOff(long durationMs) {
        cutOffUntilMs = cluster.timeline().elapsedMs() + durationMs;
    }

    boolean isCutOff() {
        return cluster.timeline().elapsedMs() < cutOffUntilMs;
    }

    public boolean isRunning() {
        return !isDead && cluster.timeline().elapsedMs() >= pausedUntilMs;
    }

    boolean isDead() {
        return isDead;
    }

    public int writersOpened() {
        return writersOpened;
    }

    boolean step() {
        boolean worked = member != null && member.step();
        for (int index = 0; index < writers.size(); index++) {
            worked |= writers.get(index).step();
        }
        writers.removeIf(SimulatedWriter::hasEnded);
        return worked;
    }

    boolean hasEnded() {
        return isDead && writers.isEmpty();
    }

    boolean isIdle() {
        return !losesHeartbeats() && !isCutOff() && writers.stream().allMatch(SimulatedWriter::isIdle);
    }

    boolean isCurrent() {
        return isDead || member == null || (isRunning() && member.isCurrent());
    }

    // ---- EngineLog

    @Override
    public LogAdmin topics() {
        return topics;
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return new SimulatedReader(cluster, options);
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        return openSharedWriter(options);
    }

    /** As on Kafka, it settles the id first. The test's thread cannot wait for that. */
    @Override
    public TransactionalWriter openWriter(WriterOptions options, Set<String> moreTopics, Optional<String> groupId) {
        long endMs = cluster.timeline().elapsedMs() + options.openTimeout().toMillis();
        while (!cluster.coordinator
                .find(options.transactionalId())
                .map(this::takeOver)
                .orElse(true)) {
            if (!SimulatedThread.isCurrent() || cluster.timeline().elapsedMs() >= endMs) {
                throw new TimeoutException(
                        "the last transaction of " + options.transactionalId() + " may still be open");
            }
            cluster.timeline().sleep(1);
        }
        return openWriter(options);
    }

    private boolean takeOver(Coordinator.Id id) {
        id.fenceIfOngoing();
        id.writeMarkers(Long.MAX_VALUE);
        if (cluster.letsClientsWriteMarkers()) {
            id.writeSkippedMarkers();
        }
        return !id.isEnding() && id.skipped().isEmpty();
    }

    @Override
    public GroupCommitSupport groupCommit() {
        return this;
    }

    @Override
    public boolean hasSharedGroups() {
        return true;
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        throw new UnsupportedOperationException("every member takes part in rebalances");
    }

    /** A {@link SimulatedThread} waits for its first assignment, as on Kafka. The test's thread gets a negative generation until then. */
    @Override
    public GroupMembership join(MemberOptions options, GroupParticipant participant) {
        member = new SimulatedMember(cluster, this, options.groupId(), participant);
        if (SimulatedThread.isCurrent()) {
            member.awaitFirstAssignment();
        }
        return member;
    }

    /** Ends the process, without telling the cluster. */
    @Override
    public void close() {
        isDead = true;
    }

    // ---- GroupCommitSupport

    @Override
    public Writer openSharedWriter(WriterOptions options) {
        Coordinator.Id id = blocking(
                Request.OPEN,
                () -> cluster.coordinator.open(
                        options.transactionalId(), options.transactionTimeout().toMillis()));
        var writer = new SimulatedWriter(cluster, this, options, id);
        writers.add(writer);
        writersOpened++;
        return writer;
    }

    private <T> T blocking(Request kind, Supplier<T> atBrokers) {
        Loss loss = cluster.network()
                .send(kind, () -> new Network.Sent(this, List.of()))
                .loss();
        T response = loss == Loss.REQUEST ? null : atBrokers.get();
        if (loss != Loss.NOTHING) {
            throw new TimeoutException("no response to " + kind);
        }
        return response;
    }

    @Override
    public boolean sharesTransactions() {
        return true;
    }

    @Override
    public CompressorSize compressorSize() {
        return CompressorSize.NONE;
    }

    @Override
    public Function<TopicPartition, RecordCheck> recordChecks(String transactionalId) {
        return this::recordCheck;
    }

    private RecordCheck recordCheck(TopicPartition partition) {
        cluster.partition(partition);
        return (timestamp, key, value, headers) -> {};
    }

    @Override
    public void forgetTransactions(Set<String> transactionalIds) {
        lastWriters.keySet().removeAll(transactionalIds);
    }

    @Override
    public Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId) {
        return proofs.send(
                0,
                () -> blocking(Request.SETTLE, () -> {
                    Map<String, Set<TopicPartition>> unsettled = new HashMap<>();
                    for (String name : new TreeSet<>(transactionalIds)) {
                        inDoubt.remove(name);
                        Set<TopicPartition> open = cluster.coordinator.find(name).stream()
                                .flatMap(id -> settle(id, lastWriters.get(name), like.load()).stream())
                                .map(Partition::name)
                                .collect(Collectors.toSet());
                        if (open.isEmpty()) {
                            lastWriters.remove(name);
                            doubts.remove(name);
                        } else {
                            unsettled.put(name, open);
                        }
                    }
                    return unsettled;
                }));
    }

    @Override
    public Set<TopicPartition> inDoubt(String transactionalId) {
        return inDoubt.getOrDefault(transactionalId, Set.of());
    }

    /**
     * Returns the partitions in which the id's last transaction may be open. A coordinator does not tell those of a
     * complete transaction, so unless it is this client's, the topics of the load are checked, and no others.
     */
    private Set<Partition> settle(Coordinator.Id id, SimulatedWriter own, WriterLoad load) {
        if (id.isOngoing() && own != null && !own.isClosed()) {
            return Set.of(); // the transaction of a successor
        }
        Set<Partition> aborted = id.ongoingPartitions();
        id.fenceIfOngoing();
        if (id.isEnding()) {
            return id.unmarked();
        }
        Predicate<Partition> isChecked = partition ->
                aborted.contains(partition) || (own == null ? mayWrite(load, partition) : own.hasWritten(partition));
        if (cluster.letsClientsWriteMarkers()) {
            id.writeSkippedMarkers(isChecked.and(cluster::describesProducers));
        }
        Set<Partition> open = cluster.partitions().stream()
                .filter(isChecked)
                .filter(partition -> !partition.hasLeader() || seemsOpen(id, own, partition))
                .collect(Collectors.toSet());
        inDoubt.put(
                id.name(),
                open.stream()
                        .filter(partition ->
                                cluster.letsClientsWriteMarkers() ? partition.isWritable() : partition.hasLeader())
                        .map(Partition::name)
                        .collect(Collectors.toSet()));
        return open;
    }

    /** Uses only what a client can see, which without READ is the leader epoch and the offsets. */
    private boolean seemsOpen(Coordinator.Id id, SimulatedWriter own, Partition partition) {
        if (cluster.describesProducers(partition)) {
            return id.skipped().contains(partition);
        }
        if (own != null && own.hasKeptLeader(partition)) {
            return false;
        }
        Doubt doubt = doubts.merge(
                id.name(), new Doubt(id.epoch(), new HashMap<>()), (old, next) -> old.epoch == next.epoch ? old : next);
        return partition.stableOffset() < doubt.endOffsets.computeIfAbsent(partition, Partition::endOffset);
    }

    private boolean mayWrite(WriterLoad load, Partition partition) {
        String topic = partition.name().topic();
        return load.topics().contains(topic)
                || load.changelogs().contains(topic)
                || partition == cluster.offsetsPartition();
    }

    void begun(SimulatedWriter writer) {
        lastWriters.put(writer.transactionalId(), writer);
    }

    @Override
    public Set<String> abandonedIds(String applicationId, Set<String> instances) {
        return cluster.coordinator.transactionalIds().stream()
                .filter(id -> id.matches(CommitterIds.patternOf(applicationId)))
                .filter(id -> instances.stream()
                        .noneMatch(instance -> id.startsWith(CommitterIds.prefix(applicationId, instance))))
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> withOutcome(Set<String> transactionalIds) {
        return transactionalIds.stream()
                .filter(id -> cluster.coordinator
                        .find(id)
                        .filter(Coordinator.Id::hasTransaction)
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /** As on Kafka, one run sees the last stable offset, the next finds the transaction, and the third writes its marker. */
    @Override
    public Optional<Runnable> markerSweep(Predicate<String> transactionalIds, Set<String> topics, String groupId) {
        Map<Partition, Integer> runsBlocked = new HashMap<>();
        return Optional.of(() -> {
            List<Coordinator.Id> ids = cluster.coordinator.transactionalIds().stream()
                    .filter(transactionalIds)
                    .flatMap(name -> cluster.coordinator.find(name).stream())
                    .toList();
            Set<Partition> blocked = ids.stream()
                    .flatMap(id -> id.skipped().stream())
                    .filter(partition ->
                            topics.contains(partition.name().topic()) || partition == cluster.offsetsPartition())
                    .filter(partition -> partition.hasLeader() && cluster.describesProducers(partition))
                    .collect(Collectors.toSet());
            runsBlocked.keySet().retainAll(blocked);
            blocked.forEach(partition -> runsBlocked.merge(partition, 1, Integer::sum));
            if (cluster.letsClientsWriteMarkers()) {
                ids.forEach(id -> id.writeSkippedMarkers(partition -> runsBlocked.getOrDefault(partition, 0) >= 3));
            }
        });
    }

    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        for (String id : new TreeSet<>(transactionalIds)) {
            if (cluster.coordinator.find(id).isPresent()) {
                cluster.coordinator.open(id, transactionTimeout.toMillis());
            }
        }
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return cluster.group(groupId).instanceIds();
    }

    @Override
    public String toString() {
        return instanceId;
    }

    /** The offsets that must become stable before an id counts as closed where producers are not described. */
    private record Doubt(int epoch, Map<Partition, Long> endOffsets) {}
}
