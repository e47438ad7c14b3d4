package io.streamwright.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionApi;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.log.client.CommitResult;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction's recovery from failed log calls. */
class TransactionErrorsTest extends TransactionFixture {
    @Test
    void abortableFailure_abortsAndRewindsWithTheSameProducer() {
        start();
        fail(new TransactionAbortableException("full"));

        assertThat(log.calls).containsExactly("open", "begin", "abort");
        assertThat(participant.rewoundTo).hasSize(2);
        assertThat(transaction.isIdle()).isTrue();
        assertThat(transaction.counters().aborts()).isEqualTo(1);
    }

    @Test
    void fencedProducer_isGivenUpAndReopened() {
        start();
        fail(new ProducerFencedException("taken"));
        settle(AFTER_BACKOFF);

        assertThat(log.calls).containsExactly("open", "begin", "close", "open");
        assertThat(participant.rewoundTo).hasSize(2);
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void commitWithoutResponse_isAskedForAgain() {
        start();
        commitWithoutResponse();
        log.commit = CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);

        assertThat(transaction.nextStepMs()).isEqualTo(102);
        assertThat(transaction.step(101)).isFalse();
        settle(102);
        deliver();

        assertThat(log.calls).endsWith("commit", "commit");
        assertThat(transaction.isIdle()).isTrue();
        assertThat(participant.commits).isEqualTo(1);
        assertThat(transaction.counters().errors()).isEqualTo(Map.of(ErrorCategory.PRODUCER_RETRIABLE, 1L));
    }

    @Test
    void commitWithoutResponse_thatTookEffect_isTakenOverWhenTheIdIsReopened() {
        handler = context -> TransactionErrorResponse.reinitialize();
        start();
        commitWithoutResponse();
        log.committed.put(INPUT, new OffsetAndMetadata(5));

        settle(AFTER_BACKOFF);

        assertThat(log.calls).endsWith("commit", "close", "open");
        assertThat(participant.commits).isEqualTo(1);
        assertThat(participant.last()).isEqualTo(Map.of(INPUT, new OffsetAndMetadata(5)));
    }

    @Test
    void commitWithoutResponse_thatDidNotTakeEffect_isDoneAgain() {
        handler = context -> TransactionErrorResponse.reinitialize();
        log.committed.put(INPUT, new OffsetAndMetadata(3));
        start();
        commitWithoutResponse();

        settle(AFTER_BACKOFF);

        assertThat(participant.commits).isZero();
        assertThat(participant.last()).isEqualTo(Map.of(INPUT, new OffsetAndMetadata(3)));
    }

    @Test
    void commitGetsNoResponse_idIsReopenedAfterTheHandlersBackoff() {
        handler = context -> TransactionErrorResponse.retry().withBackoff(Duration.ofMillis(700));
        start();
        transaction.open(1);
        participant.consumed = 5;
        transaction.commit(1);
        log.committed.put(INPUT, new OffsetAndMetadata(5));

        send();
        assertThat(transaction.nextStepMs()).isEqualTo(1 + RESPONSE_TIMEOUT_MS);
        settle(1 + RESPONSE_TIMEOUT_MS);
        assertThat(transaction.notBeforeMs()).isEqualTo(1 + RESPONSE_TIMEOUT_MS + 700);
        settle(transaction.notBeforeMs());

        assertThat(log.calls).endsWith("commit", "close", "open");
        assertThat(participant.commits).isEqualTo(1);
    }

    @Test
    void transactionIsHalved_attemptsKeepCounting_andBackOff() {
        List<Integer> attempts = new ArrayList<>();
        handler = context -> {
            attempts.add(context.attempt());
            return TransactionErrorResponse.abortAndRewind();
        };
        participant.searchStep = FailedWork.SearchStep.REPEAT;
        start();
        for (int i = 0; i < 3; i++) {
            fail(new TransactionAbortableException("full"));

            assertThat(transaction.notBeforeMs()).isGreaterThan(2);
        }

        assertThat(attempts).containsExactly(1, 2, 3);
    }

    @Test
    void retriableErrors_countAsRecoverableWhenTheTaskTimeoutHasPassed() {
        List<ErrorCategory> seen = new ArrayList<>();
        CategoryTransactionErrorHandler standard = new CategoryTransactionErrorHandler();
        handler = context -> {
            seen.add(context.category());
            return standard.handle(context);
        };
        start();
        commitWithoutResponse();
        log.commit = new CompletableFuture<>();
        settle(102);
        log.commit.completeExceptionally(new TimeoutException("no response"));
        deliver(TASK_TIMEOUT_MS + 102);

        assertThat(seen).containsExactly(ErrorCategory.PRODUCER_RETRIABLE, ErrorCategory.APPLICATION_RECOVERABLE);
        assertThat(log.calls).endsWith("close");
    }

    @Test
    void refusedBegin_isTriedAgainAndNothingIsRolledBack() {
        start();
        log.beginFailures.add(new TimeoutException("busy"));
        log.commit.complete(CommitResult.NOTHING_WRITTEN);
        transaction.open(1);
        transaction.commit(1);

        deliver();
        assertThat(transaction.notBeforeMs()).isEqualTo(102);
        settle(102);

        assertThat(participant.rewoundTo).hasSize(1);
        assertThat(log.calls).containsExactly("open", "begin", "append", "offsets", "commit");
    }

    @Test
    void commitWithoutResponse_thatTheHandlerGivesUp_isAbortedWithTheSameProducer() {
        handler = context -> TransactionErrorResponse.abortAndRewind();
        start();

        commitWithoutResponse();

        assertThat(log.calls).endsWith("commit", "abort");
        assertThat(transaction.isIdle()).isTrue();
        assertThat(participant.rewoundTo).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void abortFails_theNextCommitReopensTheId(boolean isRetriable) {
        start();
        log.abort = CompletableFuture.failedFuture(
                isRetriable ? new TimeoutException("busy") : new TransactionAbortableException("again"));
        fail(new TransactionAbortableException("full"));
        assertThat(transaction.isIdle()).isTrue();

        transaction.open(AFTER_BACKOFF);
        transaction.commit(AFTER_BACKOFF);
        deliver(AFTER_BACKOFF);

        assertThat(log.calls).startsWith("open", "begin", "abort", "close", "open", "begin");
        assertThat(transaction.counters().aborts()).isEqualTo(1);
    }

    @Test
    void handlerThatThrows_stopsTheTaskAndIsNamed() {
        handler = context -> {
            throw new IllegalStateException("no idea");
        };
        start();
        assertThatThrownBy(() -> fail(new TransactionAbortableException("full")))
                .isInstanceOf(TransactionFailedException.class)
                .hasMessageContainingAll("full", "transaction.error.handler", "threw an exception", "no idea");
        assertThat(log.calls).endsWith("abort");
    }

    @Test
    void illegalResponse_isRefusedWithThoseThatAreLegal() {
        handler = context -> TransactionErrorResponse.retry();
        start();
        assertThatThrownBy(() -> fail(new ProducerFencedException("taken")))
                .isInstanceOf(TransactionFailedException.class)
                .hasMessageContainingAll("APPLICATION_RECOVERABLE", "legal are", "REINITIALIZE");
    }

    @Test
    void handlerIsTold_whichTaskCategoryApiAttemptAndOffsets() {
        List<TransactionErrorContext> contexts = new ArrayList<>();
        handler = context -> {
            contexts.add(context);
            return TransactionErrorResponse.abortAndRewind().withBackoff(Duration.ofSeconds(3));
        };
        log.committed.put(INPUT, new OffsetAndMetadata(7));
        start();
        TransactionAbortableException full = new TransactionAbortableException("full");

        fail(full);

        assertThat(contexts)
                .containsExactly(new TransactionErrorContext(
                        new TaskId(0, 0),
                        ErrorCategory.ABORTABLE,
                        TransactionApi.PRODUCER,
                        1,
                        Map.of(INPUT, 7L),
                        full));
        assertThat(transaction.notBeforeMs()).isEqualTo(3_002);
    }

    @Test
    void idThatCannotBeOpenedYet_isTriedAgainAfterABackoff() {
        log.openFailures.add(new ConcurrentTransactionsException("busy"));

        assertThat(transaction.step(0)).isTrue();
        deliver(0);
        assertThat(transaction.step(50)).isFalse();
        settle(100);

        assertThat(log.calls).containsExactly("open", "open");
        assertThat(transaction.isIdle()).isTrue();
    }

    @Test
    void wrongConfiguration_endsTheTaskWithItsCategory() {
        log.openFailures.add(new TransactionalIdAuthorizationException("no WRITE on app-0_0"));

        assertThatThrownBy(() -> settle(0))
                .isInstanceOf(TransactionFailedException.class)
                .hasMessageContaining("app-0_0")
                .hasMessageContaining("no WRITE on app-0_0")
                .hasMessageContaining("an application needs WRITE on the transactional id app-0_0")
                .extracting(error -> ((TransactionFailedException) error).category())
                .isEqualTo(ErrorCategory.INVALID_CONFIGURATION);
    }

    @Test
    void sameFailureAgainAndAgain_endsAsOneThatTryingCannotHelp() {
        long now = 0;
        for (int failure = 0; failure < 10; failure++) {
            log.openFailures.add(new ProducerFencedException("somebody else is faster"));
            settle(now);
            now += 2_000;
        }
        log.openFailures.add(new ProducerFencedException("somebody else is faster"));
        long last = now;

        assertThatThrownBy(() -> settle(last))
                .isInstanceOf(TransactionFailedException.class)
                .hasMessageContaining("came back 11 times");
    }

    @Test
    void refusedAppend_isToldFromFailuresOfUserCode() {
        start();

        assertThatThrownBy(this::appendRejectedRecord).isInstanceOf(LogCallFailedException.class);
    }

    @Test
    void failureOfTheLog_isFollowedByAPause() {
        start();
        fail(new TransactionAbortableException("full"));

        assertThat(transaction.notBeforeMs()).isEqualTo(102);
    }

    @Test
    void callThatUserCodeHasWrapped_isFoundAmongTheCauses() {
        start();

        RuntimeException e = catchRuntimeException(this::appendRejectedRecord);
        RuntimeException wrapped = new IllegalStateException("in a processor", e);
        assertThat(LogCallFailedException.in(wrapped)).isSameAs(e);
        assertThat(LogCallFailedException.in(new IllegalStateException("mapper")))
                .isNull();
    }

    /** A log without checks of its own rejects the record in a commit, and the task's check does the next time. */
    private void appendRejectedRecord() {
        fail(new RecordTooLargeException("too large"));
        transaction.open(AFTER_BACKOFF);
        append();
    }
}
