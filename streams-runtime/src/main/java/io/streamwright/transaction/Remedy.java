package io.streamwright.transaction;

import com.google.common.collect.Maps;
import io.streamwright.loop.Causes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Suggests fixes for non-retriable errors, for use in messages. */
final class Remedy {

    private static final Map<Class<? extends Throwable>, String> REMEDIES = new LinkedHashMap<>();

    static {
        REMEDIES.put(
                TransactionalIdAuthorizationException.class,
                "an application needs WRITE on the transactional id %s, and on all that begin with its application.id and"
                        + " a hyphen");
        REMEDIES.put(
                GroupAuthorizationException.class,
                "an application needs READ on the group that is named as its application.id");
        REMEDIES.put(
                TopicAuthorizationException.class,
                "an application needs READ on the topics that it reads, WRITE on those that it writes to, and READ, WRITE"
                        + " and CREATE on its internal ones, whose names begin with its application.id and a hyphen");
        REMEDIES.put(
                ClusterAuthorizationException.class,
                "give the application's principal IDEMPOTENT_WRITE on the cluster");
        REMEDIES.put(AuthenticationException.class, "check the sasl and ssl settings of the application");
        REMEDIES.put(
                InvalidTxnTimeoutException.class,
                "lower producer.transaction.timeout.ms, or raise the log's transaction.max.timeout.ms");
        REMEDIES.put(
                RecordTooLargeException.class,
                "raise the topic's max.message.bytes, or let the production.exception.handler drop such records");
        REMEDIES.put(
                RecordBatchTooLargeException.class,
                "lower producer.batch.size, or raise the topic's max.message.bytes");
        REMEDIES.put(
                InvalidTimestampException.class,
                "correct the timestamp, or raise the topic's limit; the production.exception.handler can drop such output");
        REMEDIES.put(
                InvalidRecordException.class,
                "correct the record or the topic's settings; the production.exception.handler can drop such output");
        REMEDIES.put(InvalidTopicException.class, "correct the topic's name in the topology");
        REMEDIES.put(
                UnknownTopicOrPartitionException.class,
                "create the topic; only internal topics are created automatically");
        REMEDIES.put(PolicyViolationException.class, "change what the log's policy refuses, or the policy");
        REMEDIES.put(UnsupportedVersionException.class, "upgrade the brokers, or use an older client");
    }

    private Remedy() {}

    /**
     * Returns advice on fixing {@code error}, prefixed with a semicolon so that it can be appended to a message; an
     * empty string if none is known.
     */
    static String of(Throwable error, String transactionalId) {
        return Causes.of(error)
                .flatMap(cause -> Maps.filterKeys(REMEDIES, type -> type.isInstance(cause)).values().stream())
                .findFirst()
                .map(remedy -> "; " + String.format(remedy, transactionalId))
                .orElse("");
    }
}
