package io.streamwright.log.kafka;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Pause;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;

/**
 * Supports group commit on Kafka. Thread-safe.
 *
 * @param checks shared by the tasks and the writers, so that a task learns of a record that a broker has rejected
 * @param writers opens a writer that uses the given checks
 */
record KafkaGroupCommit(
        Admin admin,
        AdminRequests requests,
        AclFailures acls,
        RecordChecks checks,
        TransactionLogCheck transactionLog,
        TransactionEnds ends,
        CompressorSize compressorSize,
        BiFunction<WriterOptions, RecordChecks, Writer> writers)
        implements GroupCommitSupport {
    /** A coordinator takes one id per request, and all requests of a call share its timeout. */
    private static final int IDS_PER_FENCING = 32;

    /** A transaction that is still the same after this time has no committer that works on it. */
    private static final long IN_USE_WAIT_MS = 2_000;

    private static final int LISTING_TIMEOUT_MS = 10_000;

    @Override
    public Writer openSharedWriter(WriterOptions options) {
        return writers.apply(options, checks);
    }

    @Override
    public boolean sharesTransactions() {
        return true;
    }

    @Override
    public Function<TopicPartition, RecordCheck> recordChecks(String transactionalId) {
        return checks::of;
    }

    @Override
    public void forgetTransactions(Set<String> transactionalIds) {
        ends.missingMarkers().forget(transactionalIds);
    }

    @Override
    public Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId) {
        transactionalIds.stream().findAny().ifPresent(transactionLog::ensure);
        return ends.settle(transactionalIds, like, groupId);
    }

    @Override
    public Set<TopicPartition> inDoubt(String transactionalId) {
        return ends.missingMarkers().inDoubt(transactionalId);
    }

    @Override
    public Set<String> abandonedIds(String applicationId, Set<String> instances) {
        String pattern = CommitterIds.patternOf(applicationId);
        Pattern ofCommitter = Pattern.compile(pattern);
        Set<String> ids = new HashSet<>();
        Set<String> ongoing = new HashSet<>();
        for (var listed : KafkaFailures.unlessRefused(
                        () -> VersionedCalls.transactions(admin, pattern, LISTING_TIMEOUT_MS))
                .orElse(List.of())) {
            String id = listed.transactionalId();
            if (ofCommitter.matcher(id).matches()
                    && instances.stream().noneMatch(name -> id.startsWith(CommitterIds.prefix(applicationId, name)))) {
                (listed.state() == TransactionState.ONGOING ? ongoing : ids).add(id);
            }
        }
        KafkaFailures.unlessRefused(() -> stalled(ongoing)).ifPresent(ids::addAll);
        return ids;
    }

    /** Tells the transactions of a dead instance from those of a dynamic member, which the group does not name. */
    private Set<String> stalled(Set<String> ongoing) {
        if (ongoing.isEmpty()) {
            return ongoing;
        }
        Map<String, OptionalLong> before = startTimes(ongoing);
        Pause.forMs(IN_USE_WAIT_MS);
        return Maps.difference(before, startTimes(ongoing)).entriesInCommon().keySet();
    }

    private Map<String, OptionalLong> startTimes(Set<String> transactionalIds) {
        return Maps.transformValues(
                KafkaFailures.await(admin.describeTransactions(transactionalIds).all()),
                TransactionDescription::transactionStartTimeMs);
    }

    @Override
    public Set<String> withOutcome(Set<String> transactionalIds) {
        return Maps.filterValues(knownStates(transactionalIds), state -> state != TransactionState.EMPTY)
                .keySet();
    }

    @Override
    public Optional<Runnable> markerSweep(Predicate<String> transactionalIds, Set<String> topics, String groupId) {
        return Optional.of(ends.missingMarkers().sweep(transactionalIds, topics, groupId));
    }

    @Override
    public void fence(Set<String> transactionalIds, Duration transactionTimeout) {
        // The admin client also sends its timeout as that of transactions, which brokers limit.
        int timeoutMs = Ints.saturatedCast(transactionTimeout.toMillis());
        List<String> known = List.copyOf(knownStates(transactionalIds).keySet());
        for (List<String> some : Lists.partition(known, IDS_PER_FENCING)) {
            KafkaFailures.await(admin.fenceProducers(some, new FenceProducersOptions().timeoutMs(timeoutMs))
                    .all());
        }
    }

    @Override
    public Set<String> instanceIds(String groupId) {
        return requests
                .await(() -> requireNonNull(admin.describeConsumerGroups(Set.of(groupId))
                        .describedGroups()
                        .get(groupId)))
                .members()
                .stream()
                .flatMap(member -> member.groupInstanceId().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    private Map<String, TransactionState> knownStates(Set<String> transactionalIds) {
        var options = new DescribeTransactionsOptions().timeoutMs(requests.timeoutMs());
        var described =
                requests.awaitAll(transactionalIds, asked -> admin.describeTransactions(asked, options)::description);
        Map<String, TransactionState> states = new HashMap<>();
        for (String id : transactionalIds) {
            try {
                KafkaFailures.awaitTransaction(described, id).ifPresent(last -> states.put(id, last.state()));
            } catch (ApiException notDescribed) {
                if (notDescribed instanceof TransactionalIdAuthorizationException
                        || notDescribed instanceof AuthenticationException) {
                    throw acls.explainTransactionalId(notDescribed, id);
                }
                states.put(id, TransactionState.UNKNOWN); // it may exist
            }
        }
        return states;
    }
}
