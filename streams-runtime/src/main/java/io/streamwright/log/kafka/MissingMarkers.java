package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.streamwright.log.WriterOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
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
 * <p>Opening a transactional id also aborts its transaction, and the coordinator forgets the outcome at once. This class
 * therefore remembers a transaction that was abandoned without a commit request, and the id is not usable until every
 * partition of that transaction has been checked.
 *
 * <p>Thread-safe, if a transactional id is opened by one thread at a time.
 */
final class MissingMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(MissingMarkers.class);
    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final int TIMEOUT_MS = 5_000;

    private final Admin admin;

    /** By transactional id: the written partitions of a transaction that its writer left without a commit request. */
    private final Map<String, Set<TopicPartition>> abandoned = new ConcurrentHashMap<>();

    /** By transactional id: an abandoned transaction as the coordinator knew it, until its markers have been checked. */
    private final Map<String, Aborted> unchecked = new ConcurrentHashMap<>();

    MissingMarkers(Admin admin) {
        this.admin = admin;
    }

    /** Records that a writer was closed with a transaction that can only be aborted. */
    void abandoned(String transactionalId, Set<TopicPartition> written) {
        abandoned.put(transactionalId, written);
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
        String id = writer.transactionalId();
        Optional<TransactionDescription> last = lastTransaction(writer);
        Set<TopicPartition> written = abandoned.remove(id);
        if (written != null) {
            last.flatMap(found -> Aborted.of(found, written)).ifPresent(aborted -> unchecked.put(id, aborted));
        }
        last.filter(found -> found.state() == TransactionState.COMPLETE_ABORT)
                .ifPresent(aborted -> write(writer, aborted));
    }

    /**
     * Finishes the abort of an abandoned transaction. Call it after {@link #write} and the initialization of the id.
     *
     * @throws TimeoutException if one of its partitions has no leader; the id must not be used, but opened again
     */
    void writeForAbandoned(String transactionalId) {
        Aborted aborted = unchecked.get(transactionalId);
        if (aborted == null) {
            return;
        }
        Map<TopicPartition, Boolean> hasLeader =
                leadersOf(aborted.partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        hasLeader.keySet().retainAll(aborted.partitions);
        write(transactionalId, aborted.producerId, aborted.epoch, withLeader(hasLeader, true));
        Set<TopicPartition> waiting = withLeader(hasLeader, false);
        if (!waiting.isEmpty()) {
            unchecked.put(transactionalId, new Aborted(aborted.producerId, aborted.epoch, waiting));
            throw new TimeoutException("the aborted transaction of " + transactionalId + " may still be open in "
                    + waiting + ", which have no leader; the next commit could make its records visible");
        }
        unchecked.remove(transactionalId);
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
        Set<String> topics = new HashSet<>(writer.load().topics());
        topics.addAll(writer.load().changelogs());
        topics.add(OFFSETS_TOPIC);
        write(
                writer.transactionalId(),
                aborted.producerId(),
                aborted.producerEpoch() - 1,
                withLeader(leadersOf(topics), true));
    }

    private void write(String transactionalId, long producerId, int epoch, Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        DescribeProducersResult states =
                admin.describeProducers(partitions, new DescribeProducersOptions().timeoutMs(TIMEOUT_MS));
        for (TopicPartition partition : partitions) {
            List<ProducerState> producers = ifAvailable(states.partitionResult(partition), partition)
                    .map(state -> state.activeProducers())
                    .orElse(List.of());
            for (ProducerState producer : producers) {
                if (producer.producerId() == producerId
                        && producer.producerEpoch() == epoch
                        && producer.currentTransactionStartOffset().isPresent()) {
                    abort(transactionalId, partition, producer);
                }
            }
        }
    }

    /** Returns whether each partition has a leader. Topics that are deleted or may not be described are left out. */
    private Map<TopicPartition, Boolean> leadersOf(Set<String> topics) {
        DescribeTopicsResult described =
                admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS));
        Map<TopicPartition, Boolean> hasLeader = new HashMap<>();
        described
                .topicNameValues()
                .forEach((topic, description) -> ifAvailable(description, topic)
                        .ifPresent(found -> found.partitions()
                                .forEach(partition -> hasLeader.put(
                                        new TopicPartition(topic, partition.partition()),
                                        partition.leader() != null
                                                && !partition.leader().isEmpty()))));
        return hasLeader;
    }

    private static Set<TopicPartition> withLeader(Map<TopicPartition, Boolean> hasLeader, boolean wanted) {
        return Set.copyOf(Maps.filterValues(hasLeader, has -> has == wanted).keySet());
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

    /**
     * A transaction that is aborted, or certain to be.
     *
     * @param epoch the producer epoch of its records
     */
    private record Aborted(long producerId, int epoch, Set<TopicPartition> partitions) {
        /**
         * Identifies an abandoned transaction; empty if it never reached the coordinator.
         *
         * @param written used if the coordinator has completed the abort, and no longer knows the partitions
         */
        static Optional<Aborted> of(TransactionDescription last, Set<TopicPartition> written) {
            long id = last.producerId();
            return switch (last.state()) {
                case ONGOING -> Optional.of(new Aborted(id, last.producerEpoch(), last.topicPartitions()));
                case PREPARE_ABORT -> Optional.of(new Aborted(id, last.producerEpoch() - 1, last.topicPartitions()));
                case COMPLETE_ABORT -> Optional.of(new Aborted(id, last.producerEpoch() - 1, written));
                default -> Optional.empty();
            };
        }
    }
}
