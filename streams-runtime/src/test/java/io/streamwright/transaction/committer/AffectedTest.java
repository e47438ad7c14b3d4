package io.streamwright.transaction.committer;

import static io.streamwright.transaction.committer.Affected.ALL;
import static io.streamwright.transaction.committer.Affected.ALL_FOR_NOW;
import static io.streamwright.transaction.committer.Affected.NOBODY;
import static io.streamwright.transaction.committer.Affected.ONE_COMMIT;
import static io.streamwright.transaction.committer.Affected.SLOW_COMMITS;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.transaction.committer.Affected.Stage;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.Test;

class AffectedTest {
    @Test
    void producerMembershipOrLoginIsLost_allTasksAreTold() {
        assertByStage(
                List.of(ALL, SLOW_COMMITS, ALL, ALL),
                new ProducerFencedException(""),
                new UnknownOutcomeException(""),
                new ProducerUnusableException(""),
                new InvalidProducerEpochException(""),
                new InvalidPidMappingException(""),
                new CommitFailedException(),
                new FencedInstanceIdException(""),
                new SaslAuthenticationException(""),
                new GroupAuthorizationException(""),
                new TransactionalIdAuthorizationException(""));
    }

    @Test
    void rebalance_noTaskIsTold() {
        assertByStage(List.of(NOBODY, SLOW_COMMITS, NOBODY, NOBODY), new RebalanceInProgressException(""));
    }

    @Test
    void retriableError_theCommitIsRepeatedUntilItIsOverdue() {
        assertByStage(
                List.of(ONE_COMMIT, SLOW_COMMITS, ALL_FOR_NOW, ALL),
                new TimeoutException(""),
                new NotLeaderOrFollowerException(""));
    }

    @Test
    void abortableError_isTracedToOneCommitEvenAfterTheRequestToCommit() {
        assertByStage(
                List.of(ONE_COMMIT, SLOW_COMMITS, ONE_COMMIT, ONE_COMMIT),
                new TransactionAbortableException(""),
                new RecordTooLargeException(""));
    }

    @Test
    void otherError_isTracedToOneCommitOnlyBeforeTheRequestToCommit() {
        assertByStage(
                List.of(ONE_COMMIT, SLOW_COMMITS, ALL, ALL),
                new TopicAuthorizationException(""),
                new InvalidTxnStateException(""),
                new IllegalStateException(""));
    }

    private static void assertByStage(List<Affected> expected, RuntimeException... errors) {
        for (RuntimeException error : errors) {
            assertThat(Arrays.stream(Stage.values()).map(stage -> Affected.by(error, stage)))
                    .as("%s in %s", error.getClass().getSimpleName(), List.of(Stage.values()))
                    .isEqualTo(expected);
        }
    }
}
