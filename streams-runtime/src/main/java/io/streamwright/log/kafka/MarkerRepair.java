package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import com.google.common.collect.Maps;
import io.streamwright.log.client.CommitterIds;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Finds the transactions that are open in a partition although their coordinator has ended them. Thread-safe. */
record MarkerRepair(Admin admin, int timeoutMs) {

    /** Returns the remedy for a skipped marker, as the end of a sentence. */
    static String advice(TopicPartition partition) {
        return "let an administrator run: streamwright transactions --repair " + partition.topic();
    }

    /** Returns whether a transaction that is open in a partition can be the one whose outcome the coordinator has. */
    static boolean isLast(TransactionDescription last, ProducerState open) {
        // The end of a transaction adds at most one to the epoch.
        return last.state() == TransactionState.EMPTY || open.producerEpoch() >= last.producerEpoch() - 1;
    }

    /** Returns whether two descriptions of an id show the same transaction, in the same state. */
    static boolean isSame(TransactionDescription one, @Nullable TransactionDescription other) {
        return other != null
                && other.state() == one.state()
                && other.producerEpoch() == one.producerEpoch()
                && other.transactionStartTimeMs().equals(one.transactionStartTimeMs());
    }

    /** Implements {@link io.streamwright.log.LogTopics#repairMarkers} for one partition. */
    boolean repair(TopicPartition partition, boolean abortsUnknown, Consumer<String> report) {
        boolean isComplete = true;
        for (Open open : find(partition)) {
            boolean commits = open.state() == State.COMMITTED;
            boolean isWritten =
                    commits || open.state() == State.ABORTED || (open.state() == State.FORGOTTEN && abortsUnknown);
            if (isWritten) {
                EndMarkers.write(admin, partition, open.producer(), commits, timeoutMs);
            }
            isComplete &= isWritten || open.state() == State.RUNNING;
            report.accept(open.describe(partition)
                    + (isWritten ? ": wrote its " + (commits ? "commit" : "abort") + " marker" : ""));
        }
        return isComplete;
    }

    /** Returns the transactions that were open in a partition both before and after their coordinators were asked. */
    List<Open> find(TopicPartition partition) {
        Map<Long, ProducerState> before = openIn(partition);
        if (before.isEmpty()) {
            return List.of();
        }
        Map<Long, Open> found = new HashMap<>(
                Maps.transformValues(before, open -> new Open("producer " + open.producerId(), open, State.UNLISTED)));
        List<String> ids = KafkaFailures.awaitAllBrokers(
                        () -> admin.listTransactions(new ListTransactionsOptions().filterProducerIds(before.keySet()))
                                .all())
                .stream()
                .map(listed -> listed.transactionalId())
                .toList();
        await(admin.describeTransactions(ids).all())
                .forEach((id, last) -> found.computeIfPresent(
                        last.producerId(),
                        (any, open) -> new Open(id, open.producer(), stateOf(id, last, partition, open.producer()))));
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
        return await(admin.describeProducers(Set.of(partition)).partitionResult(partition)).activeProducers().stream()
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .collect(Collectors.toMap(ProducerState::producerId, producer -> producer));
    }

    static State stateOf(String id, TransactionDescription last, TopicPartition partition, ProducerState open) {
        return switch (last.state()) {
            case COMPLETE_COMMIT -> isLast(last, open) ? State.COMMITTED : State.FORGOTTEN;
            case COMPLETE_ABORT -> isLast(last, open) ? State.ABORTED : State.FORGOTTEN;
            // A shared committer's unsettled id is fenced only to abort. Another may have been reopened after a commit.
            case EMPTY -> CommitterIds.isShared(id) ? State.ABORTED : State.FORGOTTEN;
            // The coordinator no longer lists a partition that it has skipped, while the other markers are pending.
            case PREPARE_COMMIT, PREPARE_ABORT ->
                isLast(last, open) || last.topicPartitions().contains(partition) ? State.RUNNING : State.FORGOTTEN;
            default -> last.topicPartitions().contains(partition) ? State.RUNNING : State.FORGOTTEN;
        };
    }

    /** A transaction that is open in a partition. */
    record Open(String owner, ProducerState producer, State state) {
        long firstOffset() {
            return producer.currentTransactionStartOffset().orElseThrow();
        }

        boolean hangs() {
            return state != State.RUNNING && state != State.UNLISTED;
        }

        String describe(TopicPartition partition) {
            return "the transaction of " + owner + " at offset " + firstOffset() + " of " + partition + " "
                    + state.text;
        }
    }

    /** What the coordinator says about such a transaction. */
    enum State {
        RUNNING("is still running"),
        COMMITTED("was committed"),
        ABORTED("was aborted"),
        FORGOTTEN("has ended with an outcome that its coordinator has forgotten"),
        UNLISTED("has an id that has expired, or that this user may not describe");

        private final String text;

        State(String text) {
            this.text = text;
        }
    }
}
