package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.primitives.Ints;
import io.streamwright.log.WriterOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionOptions;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the abort markers that a coordinator has skipped (KAFKA-20734).
 *
 * <p>A coordinator that aborts a transaction while a partition has no leader, as during the restart of its only
 * replica, leaves the transaction open there. Its offsets then stay unstable for good, and the next commit of the same
 * producer id would commit its records too.
 *
 * <p>A marker is written only for the transaction that the coordinator reports as aborted. With transaction version 2
 * (KIP-890) the epoch identifies it, because the end of each transaction adds one. With earlier versions, an open
 * transaction of the same epoch may be a previous, committed one, so it is only reported.
 *
 * <p>Thread-safe.
 */
final class MissingMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(MissingMarkers.class);
    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final int TIMEOUT_MS = 5_000;

    private final Admin admin;

    MissingMarkers(Admin admin) {
        this.admin = admin;
    }

    /**
     * Finishes the abort of a writer's last transaction, if it was aborted and is still open in the writer's topics or
     * the offsets topic. Call it before the id is initialized or used again, after which the coordinator no longer knows
     * the outcome. Partitions that have no leader or may not be read are skipped.
     *
     * @throws TimeoutException if a broker does not respond; call again
     * @throws KafkaException if the transaction is open somewhere and could not be aborted
     */
    void write(WriterOptions writer) {
        lastTransaction(writer)
                .filter(last -> last.state() == TransactionState.COMPLETE_ABORT)
                .ifPresent(aborted -> write(writer, aborted));
    }

    private Optional<TransactionDescription> lastTransaction(WriterOptions writer) {
        String id = writer.transactionalId();
        var options = new DescribeTransactionsOptions()
                .timeoutMs(Ints.saturatedCast(writer.openTimeout().toMillis()));
        try {
            return Optional.of(
                    await(admin.describeTransactions(Set.of(id), options).description(id)));
        } catch (TimeoutException noResponse) {
            throw new TimeoutException(
                    "the coordinator of transactional id " + id + " did not respond within " + options.timeoutMs()
                            + " ms",
                    noResponse);
        } catch (ApiException unknown) { // a new id, an old broker, or a refusal that the producer will report
            LOG.debug("the last transaction of {} is not known", id, unknown);
            return Optional.empty();
        }
    }

    /** Writes the markers that are missing for a transaction that the coordinator has aborted. */
    void write(WriterOptions writer, TransactionDescription aborted) {
        List<TopicPartition> partitions = partitionsOf(writer);
        DescribeProducersResult states =
                admin.describeProducers(partitions, new DescribeProducersOptions().timeoutMs(TIMEOUT_MS));
        for (TopicPartition partition : partitions) {
            List<ProducerState> producers = ifAvailable(states.partitionResult(partition), partition)
                    .map(state -> state.activeProducers())
                    .orElse(List.of());
            for (ProducerState producer : producers) {
                if (producer.producerId() == aborted.producerId()
                        && producer.producerEpoch() == aborted.producerEpoch() - 1
                        && producer.currentTransactionStartOffset().isPresent()) {
                    abort(writer.transactionalId(), partition, producer);
                }
            }
        }
    }

    private List<TopicPartition> partitionsOf(WriterOptions writer) {
        Set<String> topics = new HashSet<>(writer.load().topics());
        topics.addAll(writer.load().changelogs());
        topics.add(OFFSETS_TOPIC);
        DescribeTopicsResult described =
                admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS));
        List<TopicPartition> partitions = new ArrayList<>();
        described
                .topicNameValues()
                .forEach((topic, description) -> ifAvailable(description, topic)
                        .ifPresent(found -> found.partitions().stream()
                                .filter(partition -> partition.leader() != null
                                        && !partition.leader().isEmpty())
                                .forEach(partition ->
                                        partitions.add(new TopicPartition(topic, partition.partition())))));
        return partitions;
    }

    /** Returns empty if the request was refused, for example because the documented ACLs do not allow it. */
    private static <T> Optional<T> ifAvailable(KafkaFuture<T> result, Object subject) {
        try {
            return Optional.of(await(result));
        } catch (TimeoutException noResponse) {
            throw noResponse;
        } catch (ApiException failure) {
            LOG.debug("cannot look for a hanging transaction in {}", subject, failure);
            return Optional.empty();
        }
    }

    private void abort(String transactionalId, TopicPartition partition, ProducerState open) {
        long startOffset = open.currentTransactionStartOffset().orElseThrow();
        String hanging = "a transaction of " + transactionalId + " hangs in " + partition + " from offset "
                + startOffset + ", because a broker skipped its marker (KAFKA-20734)";
        if (!hasEpochPerTransaction()) {
            LOG.error("{}, and its outcome is not known: see kafka-transactions.sh find-hanging", hanging);
            return;
        }
        var marker = new AbortTransactionSpec(
                partition,
                open.producerId(),
                (short) open.producerEpoch(),
                open.coordinatorEpoch().orElse(0));
        try {
            await(admin.abortTransaction(marker, new AbortTransactionOptions().timeoutMs(TIMEOUT_MS))
                    .all());
        } catch (AuthorizationException refused) {
            throw new AuthorizationException(
                    hanging + ". It was aborted, and the next commit would make its records visible. Run"
                            + " kafka-transactions.sh abort --topic " + partition.topic() + " --partition "
                            + partition.partition() + " --start-offset " + startOffset
                            + " as an administrator before the application starts again",
                    refused);
        }
        LOG.warn("{}; the missing abort marker was written", hanging);
    }

    private boolean hasEpochPerTransaction() {
        FinalizedVersionRange version = await(admin.describeFeatures().featureMetadata())
                .finalizedFeatures()
                .get("transaction.version");
        return VersionedCalls.HAS_TRANSACTION_VERSION_2 && version != null && version.maxVersionLevel() >= 2;
    }
}
