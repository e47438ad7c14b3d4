package io.streamwright.testing;

import io.streamwright.ClientInstanceIds;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;

/** Injects faults into a client and into the readers, writers and memberships that it opens. */
final class FaultyLogClient implements EngineLog {
    private final EngineLog log;
    private final Faults faults;

    FaultyLogClient(EngineLog log, Faults faults) {
        this.log = log;
        this.faults = faults;
    }

    @Override
    public LogAdmin topics() {
        return new FaultyTopics(log.topics(), faults);
    }

    @Override
    public EngineLog forBookkeeping() {
        return log.forBookkeeping();
    }

    @Override
    public Optional<String> clusterId() {
        return log.clusterId();
    }

    @Override
    public boolean hasSharedGroups() {
        return log.hasSharedGroups();
    }

    @Override
    public Executor blockingCalls() {
        return log.blockingCalls();
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        return openReader(options, false);
    }

    @Override
    public LogReader openReader(ReaderOptions options, boolean isBounded) {
        return faults.get(
                Invocation.of(LogCall.OPEN_READER), () -> new FaultyReader(log.openReader(options, isBounded), faults));
    }

    @Override
    public void prepareReader(ReaderOptions options, String topic) {
        log.prepareReader(options, topic);
    }

    @Override
    public boolean isThrottled() {
        return log.isThrottled();
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options) {
        return openWriter(options, Set.of(), Optional.empty());
    }

    @Override
    public TransactionalWriter openWriter(WriterOptions options, Set<String> moreTopics, Optional<String> groupId) {
        return opened(options, () -> log.openWriter(options, moreTopics, groupId), /* checksRecords= */ true);
    }

    private FaultyWriter opened(WriterOptions options, Supplier<TransactionalWriter> open, boolean checksRecords) {
        Invocation call = Invocation.ofWriter(LogCall.OPEN_WRITER, options.transactionalId());
        return new FaultyWriter(faults.get(call, open, TransactionalWriter::close), faults, checksRecords);
    }

    @Override
    public GroupCommitSupport groupCommit() {
        return new Support(log.groupCommit());
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        return joined(() -> log.join(options));
    }

    @Override
    public GroupMembership join(MemberOptions options, GroupParticipant participant) {
        return joined(() -> log.join(options, participant));
    }

    private GroupMembership joined(Supplier<GroupMembership> join) {
        return new FaultyMembership(faults.get(Invocation.of(LogCall.JOIN), join, GroupMembership::close), faults);
    }

    @Override
    public ClientInstanceIds clientInstanceIds(Duration timeout) {
        return log.clientInstanceIds(timeout);
    }

    @Override
    public void pushMetrics(Metrics registry, String globalThread) {
        log.pushMetrics(registry, globalThread);
    }

    @Override
    public Map<MetricName, ? extends Metric> unusedClientMetrics() {
        return log.unusedClientMetrics();
    }

    @Override
    public List<LogGauge> gauges() {
        return log.gauges();
    }

    @Override
    public String consumerClientId(String threadName, ReaderOptions.Purpose purpose) {
        return log.consumerClientId(threadName, purpose);
    }

    @Override
    public Map<MetricName, ? extends Metric> clientMetrics() {
        return log.clientMetrics();
    }

    @Override
    public void close() {
        try {
            faults.run(Invocation.of(LogCall.CLOSE_LOG), log::close);
        } finally {
            faults.closed(this);
        }
    }

    /** Gives each task a transactional id of its own, by which a fault can select it. */
    private final class Support implements GroupCommitSupport {
        private final GroupCommitSupport support;

        Support(GroupCommitSupport support) {
            this.support = support;
        }

        @Override
        public boolean sharesTransactions() {
            return false;
        }

        @Override
        public Writer openSharedWriter(WriterOptions options) {
            return opened(options, () -> support.openSharedWriter(options), /* checksRecords= */ false);
        }

        @Override
        public CompressorSize compressorSize() {
            return support.compressorSize();
        }

        @Override
        public Function<TopicPartition, RecordCheck> recordChecks(String transactionalId) {
            Function<TopicPartition, RecordCheck> checks = support.recordChecks(transactionalId);
            return partition -> withFaults(checks.apply(partition), transactionalId, partition);
        }

        private RecordCheck withFaults(RecordCheck check, String transactionalId, TopicPartition partition) {
            return (timestamp, key, value, headers) -> {
                if (!faults.isEmpty()) {
                    faults.check(faults.append(transactionalId, partition, timestamp, key, value, headers));
                }
                check.check(timestamp, key, value, headers);
            };
        }

        @Override
        public void forgetTransactions(Set<String> transactionalIds) {
            support.forgetTransactions(transactionalIds);
        }

        @Override
        public Map<String, Set<TopicPartition>> settle(
                Set<String> transactionalIds, WriterOptions like, String groupId) {
            return support.settle(transactionalIds, like, groupId);
        }

        @Override
        public Set<TopicPartition> inDoubt(String transactionalId) {
            return support.inDoubt(transactionalId);
        }

        @Override
        public Optional<Runnable> markerSweep(Predicate<String> transactionalIds, Set<String> topics, String groupId) {
            return support.markerSweep(transactionalIds, topics, groupId);
        }

        @Override
        public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
            support.fence(transactionalIds, transactionTimeout);
        }

        @Override
        public Set<String> instanceIds(String groupId) {
            return support.instanceIds(groupId);
        }

        @Override
        public Set<String> abandonedIds(String applicationId, Set<String> instances) {
            return support.abandonedIds(applicationId, instances);
        }

        @Override
        public Set<String> withOutcome(Set<String> transactionalIds) {
            return support.withOutcome(transactionalIds);
        }
    }
}
