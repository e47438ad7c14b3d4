package io.streamwright.log.embedded;

import io.streamwright.log.client.BrokerlessClient;
import io.streamwright.log.client.BrokerlessCommits;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.execution.CoordinatorOperations;
import io.streamwright.log.embedded.execution.LeaveGroup;
import io.streamwright.log.embedded.group.GroupMember;
import io.streamwright.log.embedded.read.CommittedReader;
import io.streamwright.log.embedded.read.PublishedTopics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;

/** A client of an embedded log. Thread-safe. */
final class EmbeddedLogClient implements BrokerlessClient {
    private final EmbeddedLog log;
    private final Runnable release;
    private final List<LogGauge> gauges;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Creates a client that runs {@code release} once when closed. */
    EmbeddedLogClient(EmbeddedLog log, Runnable release) {
        this(log, release, List.of());
    }

    EmbeddedLogClient(EmbeddedLog log, Runnable release, List<LogGauge> gauges) {
        this.gauges = gauges;
        this.log = log;
        this.release = release;
    }

    @Override
    public LogAdmin topics() {
        checkOpen();
        return new EmbeddedTopics(log);
    }

    @Override
    public LogReader openReader(ReaderOptions options) {
        checkOpen();
        return new CommittedReader(log.topics(), log.storage(), options, log.clock());
    }

    @Override
    public EmbeddedWriter openWriter(WriterOptions options) {
        checkOpen();
        return new EmbeddedWriter(log, options.transactionalId(), log.initProducer(options, null));
    }

    @Override
    public GroupCommitSupport groupCommit() {
        return new EmbeddedGroupCommit(this, log.topics());
    }

    @Override
    public GroupMembership join(MemberOptions options) {
        checkOpen();
        String groupId = options.groupId();
        if (groupId.isEmpty()) {
            throw new InvalidGroupIdException("empty group id");
        }
        GroupMember member = log.call("group " + groupId + " to be joined", CoordinatorOperations.join(groupId));
        return new EmbeddedMembership(log, groupId, member.memberId(), member.generation());
    }

    @Override
    public Optional<String> clusterId() {
        return log.storage().logId();
    }

    @Override
    public List<LogGauge> gauges() {
        return gauges;
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new IllegalStateException(
                    "this client of the log in " + log.storage().location() + " is closed");
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            release.run();
        }
    }

    /** A group membership on the embedded log. */
    private record EmbeddedMembership(EmbeddedLog log, String groupId, String memberId, int generation)
            implements SoleMembership {

        @Override
        public void close() {
            if (!log.isStopping()) {
                log.post(new LeaveGroup(groupId, memberId));
            }
        }
    }

    /** Serves committers on the embedded log. Thread-safe. */
    private record EmbeddedGroupCommit(EmbeddedLogClient client, PublishedTopics topics) implements BrokerlessCommits {
        @Override
        public boolean sharesTransactions() {
            return true;
        }

        @Override
        public Writer openSharedWriter(WriterOptions options) {
            return client.openWriter(options);
        }

        @Override
        public Function<TopicPartition, RecordCheck> recordChecks(String transactionalId) {
            return this::recordCheck;
        }

        private RecordCheck recordCheck(TopicPartition partition) {
            var _ = topics.view(partition); // throws if it does not exist
            RecordLimit limit =
                    RecordLimit.of(topics.existing(partition.topic()).spec());
            return (timestamp, key, value, headers) -> {
                long unusedBytes = limit.checkedSize(partition, timestamp, key, value, headers);
            };
        }

        /** An id without an open transaction needs no fence, because the group has fenced its former member. */
        @Override
        public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
            for (TransactionListing last : client.topics().transactions()) {
                if (last.startTimeMs().isPresent() && transactionalIds.contains(last.transactionalId())) {
                    client.openWriter(new WriterOptions(
                                    last.transactionalId(), transactionTimeout, EmbeddedLog.REPLY_TIMEOUT))
                            .close();
                }
            }
        }

        @Override
        public Set<String> instanceIds(String groupId) {
            return Set.of();
        }
    }
}
