package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.collect.Maps;
import io.streamwright.log.client.Refusals;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionCoordinatorFencedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the transactions that are open in a partition although their coordinator has ended them.
 *
 * <p>A marker decides a transaction for good, and any answer may be stale: a broker that is cut off from the controller goes on
 * describing the ids that it used to coordinate (KAFKA-21181). <b>Rule: an outcome counts only if the epochs tie it to the open
 * transaction.</b> Under transaction version 2, each transaction has its own epoch, and its end adds one. So a complete transaction
 * that is described with epoch n wrote its records with epoch n - 1, however old the answer is. Such a marker cannot end a later
 * transaction either, because a leader refuses it once it has seen a later epoch.
 *
 * <p>Open records with the described epoch or a later one may belong to a running transaction. Under version 1, where transactions
 * share an epoch, a skipped marker looks the same, so it is left to an administrator.
 *
 * <p>Thread-safe.
 */
record MarkerRepair(AdminRequests requests) {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerRepair.class);
    private static final String GUIDE = "docs/operate/kafka.md#skipped-markers";

    /** Implements {@link io.streamwright.log.client.LogAdmin#repairMarkers} for one partition. */
    boolean repair(TopicPartition partition, boolean abortsUnknown, Consumer<String> report) {
        boolean isComplete = true;
        for (Open open : find(partition)) {
            if (open.hasOutcome() || (abortsUnknown && open.state() == State.FORGOTTEN)) {
                report.accept(end(open, open.state() == State.COMMITTED));
            } else {
                isComplete &= open.state() == State.RUNNING;
                report.accept(open.describe());
            }
        }
        return isComplete;
    }

    /** Implements {@link io.streamwright.log.client.LogAdmin#endTransaction}. */
    String end(TopicPartition partition, long firstOffset, boolean commits) {
        Open open = find(partition).stream()
                .filter(each -> each.firstOffset() == firstOffset)
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "no open transaction begins at offset " + firstOffset + " of " + partition));
        if (open.state() == State.RUNNING || open.state() == (commits ? State.ABORTED : State.COMMITTED)) {
            throw new IllegalArgumentException(open.describe() + ", so no marker was written");
        }
        return end(open, commits);
    }

    /** Writes the marker of a transaction whose outcome is proven. If that is left to an administrator, {@code report} gets the message. */
    Attempt tryEnd(Open open, Consumer<String> report) {
        try {
            LOG.warn("{}, which a broker had skipped (KAFKA-20734)", end(open, open.state() == State.COMMITTED));
            return Attempt.WRITTEN;
        } catch (InvalidProducerEpochException | TransactionCoordinatorFencedException outdated) {
            LOG.debug("the leader has a later marker than the broker that has said: {}", open.describe(), outdated);
            return Attempt.FAILED;
        } catch (RetriableException unanswered) {
            LOG.info("{}, and its marker will be written again: {}", open.describe(), unanswered.toString());
            return Attempt.UNANSWERED;
        } catch (KafkaException failure) {
            report.accept("this application cannot write a marker (" + failure + "): " + open.explain());
            return Refusals.isRefusal(failure) ? Attempt.REFUSED : Attempt.FAILED;
        }
    }

    /** Writes a marker, and returns a line that says so. */
    private String end(Open open, boolean commits) {
        EndMarkers.write(requests.admin(), open.partition(), open.producer(), commits, requests.timeoutMs());
        return open.describe() + ": wrote its " + (commits ? "commit" : "abort") + " marker";
    }

    /** Returns the transactions that were open in a partition both before and after their coordinators were asked. */
    List<Open> find(TopicPartition partition) {
        Map<Long, ProducerState> before = openIn(partition);
        if (before.isEmpty()) {
            return List.of();
        }
        Map<Long, Open> found = new HashMap<>(Maps.transformValues(
                before, open -> new Open("producer " + open.producerId(), partition, open, State.UNLISTED)));
        List<String> ids = KafkaFailures.awaitAllBrokers(() -> requests.admin()
                        .listTransactions(new ListTransactionsOptions().filterProducerIds(before.keySet()))
                        .all())
                .stream()
                .map(listed -> listed.transactionalId())
                .toList();
        await(requests.admin().describeTransactions(ids).all())
                .forEach((id, last) -> found.computeIfPresent(
                        last.producerId(), (_, open) -> judge(id, last, partition, open.producer())));
        Map<Long, ProducerState> after = openIn(partition);
        found.values()
                .removeIf(open -> Optional.ofNullable(after.get(open.producer().producerId()))
                        .filter(now -> now.currentTransactionStartOffset().orElseThrow() == open.firstOffset())
                        .isEmpty());
        return found.values().stream()
                .sorted(Comparator.comparingLong(Open::firstOffset))
                .toList();
    }

    private Map<Long, ProducerState> openIn(TopicPartition partition) {
        return await(requests.admin().describeProducers(Set.of(partition)).partitionResult(partition))
                .activeProducers()
                .stream()
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .collect(Collectors.toMap(ProducerState::producerId, producer -> producer));
    }

    /** Returns what a description of an id proves about an open transaction of its producer. */
    Open judge(String id, TransactionDescription last, TopicPartition partition, ProducerState open) {
        return new Open(id, partition, open, stateOf(last, partition, open, this::hasVersion2));
    }

    /** The protocol does not tell which version a producer uses, so this client stands for it. */
    private boolean hasVersion2() {
        var options = new DescribeFeaturesOptions().timeoutMs(requests.timeoutMs());
        return VersionedCalls.HAS_TRANSACTION_VERSION_2
                && KafkaFailures.unlessRefused(() ->
                                await(requests.admin().describeFeatures(options).featureMetadata()))
                        .map(features -> features.finalizedFeatures().get("transaction.version"))
                        .filter(version -> version.maxVersionLevel() >= 2)
                        .isPresent();
    }

    static State stateOf(
            TransactionDescription last, TopicPartition partition, ProducerState open, BooleanSupplier hasVersion2) {
        int epochsBehind = last.producerEpoch() - open.producerEpoch();
        boolean isListed = last.topicPartitions().contains(partition);
        State untied = epochsBehind > 0 ? State.FORGOTTEN : State.UNCONFIRMED;
        return switch (last.state()) {
            case COMPLETE_COMMIT, COMPLETE_ABORT -> {
                State outcome = last.state() == TransactionState.COMPLETE_COMMIT ? State.COMMITTED : State.ABORTED;
                yield epochsBehind == 1 && hasVersion2.getAsBoolean() ? outcome : untied;
            }
            // The coordinator no longer lists a partition that it has skipped, while the other markers are pending.
            case PREPARE_COMMIT, PREPARE_ABORT -> isListed || epochsBehind == 1 ? State.RUNNING : untied;
            case ONGOING, PREPARE_EPOCH_FENCE -> isListed ? State.RUNNING : untied;
            case EMPTY -> untied;
            case UNKNOWN -> State.UNCONFIRMED;
        };
    }

    /** A transaction that is open in a partition. */
    record Open(String owner, TopicPartition partition, ProducerState producer, State state) {
        long firstOffset() {
            return producer.currentTransactionStartOffset().orElseThrow();
        }

        boolean hasOutcome() {
            return state == State.COMMITTED || state == State.ABORTED;
        }

        /** Returns whether it has ended, so that its marker was skipped. */
        boolean hangs() {
            return hasOutcome() || state == State.FORGOTTEN;
        }

        String describe() {
            return "the transaction of " + owner + " at offset " + firstOffset() + " of " + partition + " "
                    + state.text;
        }

        /** Returns the finding for a transaction that blocks readers, with its remedy. */
        String explain() {
            return describe()
                    + (hangs() ? ", but a broker skipped" : ", and a broker may have skipped")
                    + " its marker (KAFKA-20734). "
                    + (hasOutcome()
                            ? "Let an administrator run: streamwright transactions --repair " + partition.topic()
                            : "An administrator must find out its outcome: see " + GUIDE);
        }
    }

    /** How an attempt to write a marker has ended. */
    enum Attempt {
        WRITTEN,
        /** The broker may no longer lead the partition, whose present leader may have the marker. */
        UNANSWERED,
        /** The cluster does not let this client write markers. */
        REFUSED,
        FAILED
    }

    /** What the coordinator's answer proves about such a transaction. */
    enum State {
        RUNNING("is still running"),
        /** The answer is stale, or the producer uses transaction version 1 and the marker was skipped. */
        UNCONFIRMED("is not listed by its coordinator, whose answer may be stale"),
        COMMITTED("was committed"),
        ABORTED("was aborted"),
        FORGOTTEN("has ended with an outcome that its coordinator does not show"),
        UNLISTED("has an id that has expired, or that this user may not describe");

        private final String text;

        State(String text) {
            this.text = text;
        }
    }
}
