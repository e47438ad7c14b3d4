package io.streamwright.log.kafka;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.WriterOptions;
import io.streamwright.log.kafka.access.AclFailures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * Supports group commit on Kafka. Thread-safe.
 *
 * @param checks shared by the tasks and the writers, so that a task learns of a record that a broker has rejected
 * @param writers opens a writer that uses the given checks
 */
record KafkaGroupCommit(
        Admin admin, AclFailures acls, RecordChecks checks, BiFunction<WriterOptions, RecordChecks, Writer> writers)
        implements GroupCommitSupport {
    /** A coordinator takes one id per request, and all requests of a call share its timeout. */
    private static final int IDS_PER_FENCING = 32;

    @Override
    public Writer openSharedWriter(WriterOptions options) {
        return writers.apply(options, checks);
    }

    @Override
    public RecordCheck recordCheck(TopicPartition partition) {
        return checks.of(partition);
    }

    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        // The admin client also sends its timeout as that of transactions, which brokers limit.
        int timeoutMs = Ints.saturatedCast(transactionTimeout.toMillis());
        DescribeTransactionsResult described = admin.describeTransactions(transactionalIds);
        List<String> known =
                transactionalIds.stream().filter(id -> isKnown(described, id)).toList();
        for (List<String> some : Lists.partition(known, IDS_PER_FENCING)) {
            KafkaFailures.await(admin.fenceProducers(some, new FenceProducersOptions().timeoutMs(timeoutMs))
                    .all());
        }
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return KafkaFailures.await(admin.describeConsumerGroups(Set.of(groupId)).describedGroups(), groupId)
                .members()
                .stream()
                .flatMap(member -> member.groupInstanceId().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    private boolean isKnown(DescribeTransactionsResult described, String transactionalId) {
        try {
            KafkaFailures.await(described.description(transactionalId));
            return true;
        } catch (TransactionalIdNotFoundException unknown) {
            return false;
        } catch (RuntimeException failure) {
            throw acls.explainTransactionalId(failure, transactionalId);
        }
    }
}
