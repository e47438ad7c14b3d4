package io.streamwright.transaction.committer;

import static io.streamwright.errors.TransactionApi.TRANSACTION;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.streamwright.errors.ErrorClassifier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Who is affected by an error of a shared transaction. That is all a committer decides: each task that is told recovers by
 * the error's category, in {@code RecoveryPolicy}.
 *
 * <p>The table has the standard categories and not the application's, because no setting can make an unknown outcome known.
 */
enum Affected {
    /** No task. The transaction is aborted, and the bundle is sent again. */
    NOBODY,
    /** One commit may have caused it. The transaction is aborted, and the bundle is halved until that commit fails alone. */
    ONE_COMMIT,
    /** The bundle is too large for the timeout, and the broker may have aborted it. It is halved under a new producer. */
    SLOW_COMMITS,
    /** All tasks hear of a delay, and the request to commit is repeated. */
    ALL_FOR_NOW,
    /** The producer or the membership is lost, or the outcome is unknown. All tasks are told. */
    ALL;

    // The columns are the stages: WRITING, TIMED_OUT, COMMITTING and OVERDUE.
    private static final Row OF_MEMBER = new Row(ALL, SLOW_COMMITS, ALL, ALL);
    private static final Row REBALANCE = new Row(NOBODY, SLOW_COMMITS, NOBODY, NOBODY);
    private static final Row RETRIABLE = new Row(ONE_COMMIT, SLOW_COMMITS, ALL_FOR_NOW, ALL);
    private static final Row ABORTABLE = new Row(ONE_COMMIT, SLOW_COMMITS, ONE_COMMIT, ONE_COMMIT);
    private static final Row OTHER = new Row(ONE_COMMIT, SLOW_COMMITS, ALL, ALL);

    /** The errors that say more than their category. The first entry that matches applies. */
    private static final ImmutableMap<Class<? extends Throwable>, Row> BY_CLASS =
            ImmutableMap.<Class<? extends Throwable>, Row>builder()
                    .put(RebalanceInProgressException.class, REBALANCE)
                    .put(ProducerFencedException.class, OF_MEMBER)
                    .put(InvalidProducerEpochException.class, OF_MEMBER)
                    .put(InvalidPidMappingException.class, OF_MEMBER)
                    .put(CommitFailedException.class, OF_MEMBER)
                    .put(FencedInstanceIdException.class, OF_MEMBER)
                    .put(AuthenticationException.class, OF_MEMBER)
                    .put(TopicAuthorizationException.class, OTHER)
                    .put(AuthorizationException.class, OF_MEMBER)
                    .build();

    static Affected by(Throwable error, Stage stage) {
        Row row = rowOf(error);
        return switch (stage) {
            case WRITING -> row.writing;
            case TIMED_OUT -> row.timedOut;
            case COMMITTING -> row.committing;
            case OVERDUE -> row.overdue;
        };
    }

    private static Row rowOf(Throwable error) {
        Row byCategory = switch (ErrorClassifier.standard().classify(error, TRANSACTION)) {
            case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE -> RETRIABLE;
            case ABORTABLE -> ABORTABLE;
            case APPLICATION_RECOVERABLE, INVALID_CONFIGURATION -> OTHER;
        };
        return Maps.filterKeys(BY_CLASS, type -> type.isInstance(error)).values().stream()
                .findFirst()
                .orElse(byCategory);
    }

    /** How far a transaction has got. */
    enum Stage {
        /** No commit was requested. */
        WRITING,
        /** No commit was requested within the transaction timeout. */
        TIMED_OUT,
        /** A commit was requested, and may have taken effect. */
        COMMITTING,
        /** A commit was first requested more than the request timeout ago. */
        OVERDUE
    }

    private record Row(Affected writing, Affected timedOut, Affected committing, Affected overdue) {}
}
