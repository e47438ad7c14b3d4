package io.streamwright.log.simulated;

import com.google.common.collect.Maps;
import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.WriterCallOrder;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Network.Request;
import io.streamwright.log.simulated.Transaction.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.header.Header;

/** A transactional producer, with the errors of the writer for Kafka. It makes one {@link Call} at a time. */
final class SimulatedWriter implements GroupCommitSupport.Writer {
    /** How long rejected offsets wait for a rebalance, which tells whether the member is still in the group. */
    private static final long REBALANCE_LIMIT_MS = 5_000;

    private final SimulatedCluster cluster;
    private final SimulatedClient client;
    private final WriterOptions options;
    private final Coordinator.Id id;
    private final int epoch;
    private final WriterCallOrder<Open> order;
    private final Deque<Call> calls = new ArrayDeque<>();

    /** The partitions of the last transaction, with the leader epochs that they had at first. */
    private final Map<Partition, Integer> written = new HashMap<>();

    /** As in kafka-clients 3.9.1, offsets that the group's coordinator has not answered outlive an abort. */
    private final Map<TopicPartition, OffsetAndMetadata> unsentOffsets = new HashMap<>();

    SimulatedWriter(SimulatedCluster cluster, SimulatedClient client, WriterOptions options, Coordinator.Id id) {
        this.cluster = cluster;
        this.client = client;
        this.options = options;
        this.id = id;
        this.epoch = id.epoch();
        this.order = new WriterCallOrder<>(options.transactionalId());
    }

    /** Moves the current call on, and returns whether that was due. */
    boolean step() {
        Call call = calls.peek();
        if (call == null || hasEnded() || !call.step(cluster.network(), nowMs())) {
            return false;
        }
        calls.removeIf(each -> each.reply.isDone());
        return true;
    }

    boolean hasEnded() {
        return (order.isClosed() || client.isDead())
                && (calls.isEmpty() || !calls.peek().isOnItsWay());
    }

    boolean isClosed() {
        return order.isClosed();
    }

    /** Returns whether its last transaction has tried to write to a partition. */
    boolean hasWritten(Partition partition) {
        return written.containsKey(partition);
    }

    boolean hasKeptLeader(Partition partition) {
        return Objects.equals(written.get(partition), partition.leaderEpoch());
    }

    @Override
    public boolean isReusable() {
        return unsentOffsets.isEmpty();
    }

    boolean isIdle() {
        return calls.isEmpty();
    }

    private long nowMs() {
        return cluster.timeline().elapsedMs();
    }

    @Override
    public String transactionalId() {
        return options.transactionalId();
    }

    @Override
    public void begin() {
        order.begin(Open::new);
        written.clear();
        client.begun(this);
    }

    @Override
    public void append(TopicPartition partition, long timestamp, byte[] key, byte[] value, Header[] headers) {
        written.computeIfAbsent(cluster.partition(partition), Partition::leaderEpoch);
        Open open = writable();
        open.lastPartition = partition;
        if (!SimulatedThread.isCurrent()) { // a command is no committer
            cluster.timeline().work(cluster.appendMs());
        }
        open.unsent
                .computeIfAbsent(partition, any -> new ArrayDeque<>())
                .add(new LogRecord(0, timestamp, key, value, headers));
    }

    private Open writable() {
        Open open = order.current();
        order.requireWritable();
        failIfTooOld(open);
        open.throwFailure();
        return open;
    }

    private void failIfTooOld(Open open) {
        if (open.failure == null
                && !order.isEndRequested()
                && nowMs() > open.begunMs + options.transactionTimeout().toMillis()) {
            open.failure = new TransactionAbortableException(open.transaction + " is older than its timeout");
        }
    }

    @Override
    public Map<TopicPartition, Long> unacknowledged() {
        return Map.copyOf(Maps.transformValues(order.current().unsent, records -> (long) records.size()));
    }

    @Override
    public CompletableFuture<?> flush() {
        return sendRecords(writable());
    }

    private CompletableFuture<?> sendRecords(Open open) {
        return call(Request.PRODUCE, open, () -> open.write(() -> produce(open)));
    }

    /** A partition with too few replicas joins the transaction before it refuses the records. */
    private boolean produce(Open open) {
        open.unsent.forEach((name, records) -> cluster.find(name)
                .filter(partition -> partition.hasLeader() && id.add(epoch, open.transaction, partition))
                .filter(partition -> partition.isWritable() && !client.isCutOff())
                .ifPresent(partition -> {
                    while (!records.isEmpty()
                            && cluster.throttle().accepts(name.equals(open.lastPartition), nowMs() - open.begunMs)) {
                        partition.append(open.transaction, records.remove());
                        open.nextOffsets.put(name, partition.endOffset());
                    }
                }));
        open.unsent.values().removeIf(Deque::isEmpty);
        return open.unsent.isEmpty();
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        Open open = writable();
        written.computeIfAbsent(cluster.offsetsPartition(), Partition::leaderEpoch);
        var sent = new SentOffsets(Map.copyOf(offsets), membership, membership.memberId(), membership.generation());
        var _ = call(Request.OFFSETS, open, () -> open.write(() -> commitOffsets(open, sent)));
    }

    private boolean commitOffsets(Open open, SentOffsets sent) {
        Partition partition = cluster.offsets.partition;
        if (!partition.hasLeader()
                || !id.add(epoch, open.transaction, partition)
                || !partition.isWritable()
                || sent.offsets.keySet().stream()
                        .anyMatch(input -> cluster.find(input).isEmpty())) {
            return false;
        }
        String groupId = sent.membership.groupId();
        Group group = cluster.group(groupId);
        if (!group.contains(sent.memberId) || group.generation() != sent.generation) {
            open.rejectedMs = Math.min(open.rejectedMs, nowMs());
            boolean hasRebalanced = sent.membership.generation() != sent.generation;
            if (hasRebalanced && sent.membership.memberId().equals(sent.memberId)) {
                throw new RebalanceInProgressException("generation " + sent.generation + " has ended");
            } else if (hasRebalanced || nowMs() > open.rejectedMs + REBALANCE_LIMIT_MS) {
                throw new CommitFailedException(sent.memberId + " is not in the group's generation");
            }
            return false;
        }
        cluster.offsets.add(open.transaction, groupId, sent.offsets);
        unsentOffsets.putAll(sent.offsets);
        cluster.checkRejection(Request.OFFSETS, open.transaction);
        if (!unsentOffsets.equals(sent.offsets)) {
            cluster.offsets.add(open.transaction, groupId, Map.copyOf(unsentOffsets));
        }
        unsentOffsets.clear();
        return true;
    }

    /** As on Kafka, the decision falls between two steps of the committer. */
    @Override
    public CompletableFuture<CommitResult> commitIf(BooleanSupplier mayCommit, Executor owner) {
        return GroupCommitSupport.Writer.super.commitIf(mayCommit, Runnable::run);
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        Open open = order.current();
        failIfTooOld(open);
        if (open.failure != null) {
            return CompletableFuture.failedFuture(open.failure);
        }
        if (!open.unsent.isEmpty()) {
            var _ = sendRecords(open);
        }
        CompletableFuture<Void> reply = call(Request.COMMIT, open, () -> {
            open.write(() -> {
                cluster.checkRejection(Request.COMMIT, open.transaction);
                return true;
            });
            id.end(epoch, open.transaction, Outcome.COMMITTED);
            return true;
        });
        var _ = reply.whenComplete((none, error) -> open.isOutcomeUnknown |= error instanceof TimeoutException);
        return order.end(true, reply, none -> new CommitResult(open.nextOffsets));
    }

    @Override
    public CompletableFuture<Void> abort() {
        return order.abort(open -> {
            if (open.isOutcomeUnknown) {
                return CompletableFuture.failedFuture(
                        new UnknownOutcomeException("the outcome of " + open.transaction + " is unknown"));
            }
            CompletableFuture<Void> reply = call(Request.ABORT, open, () -> {
                id.end(epoch, open.transaction, Outcome.ABORTED);
                return true;
            });
            return order.end(false, reply);
        });
    }

    private CompletableFuture<Void> call(Request kind, Open open, BooleanSupplier atBrokers) {
        var call = new Call(kind, open.transaction, atBrokers);
        calls.add(call);
        return call.reply;
    }

    @Override
    public long throttleTimeMs() {
        return 0;
    }

    @Override
    public boolean trySettle() {
        return false;
    }

    @Override
    public void close() {
        order.close();
    }

    private record SentOffsets(
            Map<TopicPartition, OffsetAndMetadata> offsets,
            GroupMembership membership,
            String memberId,
            int generation) {}

    /** The producer's side of a transaction. */
    private final class Open {
        final Transaction transaction = new Transaction(transactionalId(), client);
        final Map<TopicPartition, Deque<LogRecord>> unsent = new TreeMap<>(Partition.ORDER);
        final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
        final long begunMs = nowMs();

        TopicPartition lastPartition;
        KafkaException failure;
        long rejectedMs = Long.MAX_VALUE;
        boolean isOutcomeUnknown;

        /** Runs a write at the brokers. Once one has failed, so do all later ones. */
        boolean write(BooleanSupplier atBrokers) {
            throwFailure();
            try {
                return atBrokers.getAsBoolean();
            } catch (KafkaException e) {
                failure = e;
                throw e;
            }
        }

        void throwFailure() {
            if (failure != null) {
                throw failure;
            }
        }
    }
}
