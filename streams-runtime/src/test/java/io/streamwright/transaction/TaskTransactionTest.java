package io.streamwright.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.client.CommitResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.junit.jupiter.api.Test;

class TaskTransactionTest extends TransactionFixture {
    @Test
    void outputHasContinuedOnDisk_commitGetsTheTransactionTimeoutToSendIt() {
        start();
        transaction.open(1);
        appendMuch();

        transaction.commit(1);

        assertThat(transaction.step(1 + RESPONSE_TIMEOUT_MS)).isFalse();
        assertThat(transaction.isCommitting()).isTrue();
        assertThat(transaction.nextStepMs()).isEqualTo(1 + TRANSACTION_TIMEOUT_MS + RESPONSE_TIMEOUT_MS);
    }

    @Test
    void newTransaction_opensItsIdAndRewindsToTheCommittedOffsets() {
        log.committed.put(INPUT, new OffsetAndMetadata(7));

        start();

        assertThat(log.calls).containsExactly("open");
        assertThat(participant.rewoundTo).containsExactly(Map.of(INPUT, new OffsetAndMetadata(7)));
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void idOnALogThatIsFarAway_isOpenedWhileTheOwnerContinues() {
        transaction.step(0);
        assertThat(log.calls).isEmpty();
        assertThat(transaction.isEndingBy(0))
                .as("it is not forwarded meanwhile")
                .isTrue();

        deliver();
        settle(2);

        assertThat(log.calls).containsExactly("open");
        assertThat(transaction.isIdle()).isTrue();
        assertThat(transaction.counters().reinitializations()).isEqualTo(1);
    }

    @Test
    void idThatIsOpenWhenTheTransactionIsClosed_isGivenUp() {
        transaction.step(0);
        send();

        transaction.close();
        send();

        assertThat(log.calls).containsExactly("open", "close");
        deliver(); // the response comes too late
    }

    @Test
    void transactionThatARebalanceHasOvertaken_isSentAgain_andTheTaskNoticesNothing() {
        start();
        transaction.open(1);
        log.offsetFailures.add(new RebalanceInProgressException("overtaken"));
        log.commit.complete(CommitResult.NOTHING_WRITTEN);

        transaction.commit(1);
        deliver();

        assertThat(log.calls)
                .containsExactly("open", "begin", "append", "abort", "begin", "append", "offsets", "commit");
        assertThat(transaction.counters().errors()).isEmpty();
        assertThat(participant.commits).isEqualTo(1);
    }

    @Test
    void commit_writesWhatIsHeldBackThenOffsets_andEndsWithTheResponse() {
        start();
        transaction.open(1);
        append();
        participant.consumed = 5;

        transaction.commit(1);
        assertThat(transaction.isEndingBy(0)).isTrue();
        log.commit.complete(CommitResult.NOTHING_WRITTEN);
        deliver();

        assertThat(log.calls).containsExactly("open", "begin", "append", "append", "offsets", "commit");
        assertThat(transaction.isIdle()).isTrue();
        assertThat(transaction.counters().commits()).isEqualTo(1);
        assertThat(participant.commits).isEqualTo(1);
        assertThat(transaction.committed()).containsEntry(INPUT, new OffsetAndMetadata(5));
    }

    @Test
    void transactionThatChangedNothing_isNotSent() {
        log.committed.put(INPUT, new OffsetAndMetadata(0));
        start();
        participant.holdsBack = false;
        transaction.open(1);

        transaction.commit(1);
        deliver();

        assertThat(log.calls).containsExactly("open");
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void outputOutsideOfATransaction_isRefused() {
        start();

        assertThatThrownBy(this::append)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("task 0_0 takes no output, because it has no open transaction");
    }

    @Test
    void outputOnlyWrites_leaveTheOffsetsAndEmitNothingPending() {
        start();
        participant.consumed = 5;
        transaction.commitOutputOnly(this::append, 1);
        log.commit.complete(CommitResult.NOTHING_WRITTEN);
        deliver();

        assertThat(log.calls).containsExactly("open", "begin", "append", "offsets", "commit");
        assertThat(log.sentOffsets).containsExactly(Map.of(INPUT, new OffsetAndMetadata(0)));
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void lateResponseToACommitThatWasGivenUp_changesNothing() {
        start();
        CompletableFuture<CommitResult> first = log.commit;
        transaction.open(1);
        transaction.commit(1);
        send();
        settle(1 + RESPONSE_TIMEOUT_MS);
        settle(transaction.notBeforeMs());

        first.complete(CommitResult.NOTHING_WRITTEN);
        deliver();

        assertThat(participant.commits).isZero();
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void participantThatCannotRewind_isRebuiltFromTheLog() {
        start();
        transaction.open(1);
        transaction.abort(new IllegalStateException("mapper"), 2);
        participant.failsToRewind = true;

        assertThatThrownBy(this::deliver).hasMessage("init");

        participant.failsToRewind = false;
        settle(1);

        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void commitThatTheStoresCannotTakeOver_isNotDoneAgain() {
        start();
        transaction.open(1);
        participant.consumed = 5;
        participant.failsToTakeOver = true;
        transaction.commit(1);
        log.commit.complete(CommitResult.NOTHING_WRITTEN);
        assertThatThrownBy(this::deliver).hasMessage("disk full");
        transaction.abort(new IllegalStateException("the task rolls back what it can"), 2);
        participant.failsToTakeOver = false;
        log.committed.put(INPUT, new OffsetAndMetadata(5));

        settle(AFTER_BACKOFF);

        assertThat(log.calls).doesNotContain("abort");
        assertThat(participant.last()).isEqualTo(Map.of(INPUT, new OffsetAndMetadata(5)));
    }

    @Test
    void storeWritesOfClosingProcessors_areRolledBackWithTheTransaction() {
        start();
        transaction.open(1);
        participant.onClose = () -> participant.closedBeforeRewind = participant.rewoundTo.size();

        transaction.abort(new IllegalStateException("mapper"), 2);

        deliver();

        assertThat(participant.closedBeforeRewind).isEqualTo(1);
        assertThat(participant.rewoundTo).hasSize(2);
    }
}
