package io.streamwright.log.kafka;

import io.streamwright.KafkaClientSupplier;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.MemberExpelledException;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.Peers;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LoopThread;
import io.streamwright.loop.Pause;
import io.streamwright.settings.ClassLoading;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consumer group membership, held by a consumer that reads no records. A dedicated thread polls it and runs the
 * rebalance callbacks, independently of task processing.
 *
 * <p>After a session timeout the member rejoins under a new member id, and commits under the old id are rejected. Its
 * earlier tasks must not commit under the new id: see {@link #memberSince}.
 *
 * <p>Thread-safe: only the dedicated thread polls the consumer, and shared fields are volatile.
 */
final class KafkaMembership implements GroupMembership {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaMembership.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration JOIN_LIMIT = Duration.ofSeconds(30);
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);
    private static final long RETRY_MS = 500;
    /**
     * How long to wait for a rebalance to complete after an offset commit was rejected, to learn whether this member is
     * still in the group.
     */
    private static final Duration REBALANCE_LIMIT = Duration.ofSeconds(5);
    /** Matches no topic, so that a member without topics can still subscribe and join. */
    private static final Pattern NO_TOPIC = Pattern.compile("(?!)");

    private final Admin admin;

    /**
     * Supplies an admin client for {@link #confirm} alone. Such a client sends one request at a time to each broker, so
     * behind the committers' requests a confirmation would be outdated when it arrives.
     */
    private final Supplier<Admin> confirmer;

    private final MemberOptions options;
    private final Optional<MemberIdentity> identity;
    private final MemberRebalances rebalances;
    private final OtherMembers others;
    private final Consumer<byte[], byte[]> consumer;
    private final CurrentOffsets offsets;
    private final InstanceFences fences = new InstanceFences(Clock.system());
    private final AclFailures acls;
    private final Runnable onClose;
    private final Peers peers;
    private final LoopThread thread;
    /** The last generation in which this member was found to be the only one. Owner: the membership thread. */
    private int soleInGeneration = Integer.MIN_VALUE;
    // Volatile: written by the membership thread.
    private volatile boolean ended;
    private volatile @Nullable Throwable endedBy;
    // Volatile: written by the closing thread, read by the membership thread.
    private volatile boolean closing;
    private volatile boolean keepsPlace;

    private KafkaMembership(
            KafkaLogSettings settings,
            KafkaClientSupplier clients,
            Map<String, Object> config,
            Admin admin,
            Supplier<Admin> confirmer,
            MemberOptions options,
            Optional<MemberIdentity> identity,
            MemberRebalances rebalances,
            OtherMembers others,
            Runnable onClose,
            String threadName) {
        this.admin = admin;
        this.confirmer = confirmer;
        this.options = options;
        this.identity = identity;
        this.rebalances = rebalances;
        this.others = others;
        this.onClose = onClose;
        config.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, List.of(GroupAssignor.class.getName()));
        config.put(GroupAssignor.REBALANCES, rebalances);
        this.consumer = ClassLoading.call(() -> clients.getConsumer(config));
        this.offsets = new CurrentOffsets(consumer, this::requestRound);
        rebalances.atEachAssignment(() -> {
            offsets.joined();
            fences.joined();
        });
        this.acls = AclFailures.of(config);
        this.peers = new KafkaPeers(this, rebalances, consumer::wakeup, settings, clients, admin);
        this.thread = LoopThread.start(threadName, this::run);
    }

    /**
     * Joins a group and waits for the first rebalance to complete.
     *
     * @param instanceId the {@code group.instance.id}; empty for a dynamic member
     * @param identity where that id is stored; empty if it is configured
     * @param others tracks incompatible members, which may delay the join
     * @param onClose called once when the membership is closed
     * @throws TimeoutException if the join timed out; the membership is closed
     */
    static KafkaMembership join(
            KafkaLogSettings settings,
            KafkaClientSupplier clients,
            Admin admin,
            Supplier<Admin> confirmer,
            MemberOptions options,
            Optional<String> instanceId,
            Optional<MemberIdentity> identity,
            MemberRebalances rebalances,
            OtherMembers others,
            Runnable onClose) {
        KafkaMembership membership = new KafkaMembership(
                settings,
                clients,
                settings.member(options.groupId(), instanceId),
                admin,
                confirmer,
                options,
                identity,
                rebalances,
                others,
                onClose,
                settings.clientName() + "-member");
        try {
            membership.awaitJoined();
            return membership;
        } catch (java.util.concurrent.TimeoutException late) {
            membership.close();
            throw new TimeoutException(
                    "group " + options.groupId() + " could not be joined in " + JOIN_LIMIT.toSeconds() + " s", late);
        } catch (ExecutionException | InterruptedException failure) {
            membership.close();
            throw KafkaFailures.of(failure);
        }
    }

    private void awaitJoined() throws ExecutionException, InterruptedException, java.util.concurrent.TimeoutException {
        while (true) {
            try {
                var _ = rebalances.joined().get(JOIN_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (java.util.concurrent.TimeoutException late) {
                if (!others.isWaiting()) {
                    throw late;
                }
            }
        }
    }

    private void run() {
        boolean leaves = true;
        try {
            subscribe();
            boolean goesOn = true;
            while (goesOn && !closing) {
                if (rebalances.staysOut()) {
                    giveUpWork();
                    waitOutside();
                } else if (shouldLeaveToOthers()) {
                    LOG.warn(
                            "this instance cannot run its tasks, and leaves them to the others of group {}", groupId());
                    giveUpWork();
                    removeStaticMember();
                    waitOutside();
                } else if (others.shouldDelayJoin()) {
                    Pause.forMs(RETRY_MS);
                } else {
                    goesOn = step();
                }
            }
            leaves = !(keepsPlace && rebalances.place().groupInstanceId().isPresent());
        } catch (Throwable thrown) {
            Throwable failure = thrown instanceof FencedInstanceIdException fenced && identity.isPresent()
                    ? identity.get().fenced(fenced)
                    : thrown;
            endedBy = failure;
            leaves = !(failure instanceof FencedInstanceIdException);
            LOG.error(
                    "membership of group {} has ended, transactions with its offsets are refused from now on",
                    options.groupId(),
                    failure);
            rebalances.fail(failure instanceof RuntimeException known ? known : new KafkaException(failure));
        }
        ended = true;
        leave(leaves);
    }

    private void subscribe() {
        var unread = new UnreadPartitions(consumer);
        if (!options.patterns().isEmpty()) {
            // The consumer matches topics every metadata.max.age.ms, and rejoins if the result changed.
            consumer.subscribe(TopicPatterns.anyOf(options.topics(), options.patterns()), unread);
        } else if (options.topics().isEmpty()) {
            consumer.subscribe(NO_TOPIC);
        } else {
            consumer.subscribe(options.topics(), unread);
        }
    }

    /** A sole member stays: its other workers keep running, and slow code that ends keeps its results. */
    private boolean shouldLeaveToOthers() {
        if (!rebalances.isUnableToWork() || generation() == soleInGeneration) {
            return false;
        }
        try {
            if (describeGroup(admin, groupId()).members().stream()
                    .anyMatch(member -> !member.consumerId().equals(memberId()))) {
                return true;
            }
            soleInGeneration = generation();
            LOG.info("this instance cannot run all its tasks, but group {} has no other to take them", groupId());
            return false;
        } catch (ApiException failure) {
            LOG.warn("member of group {} cannot look for other members yet: {}", groupId(), failure.toString());
            return false;
        }
    }

    private void giveUpWork() {
        rebalances.withdraw();
        consumer.unsubscribe(); // stops its heartbeats, and forgets the member id
    }

    /** The consumer itself leaves only if it is a dynamic member. */
    private void removeStaticMember() {
        try {
            instanceId().ifPresent(id -> VersionedCalls.removeMember(admin, groupId(), id, LEAVE_LIMIT));
        } catch (KafkaException failure) {
            LOG.warn("member of group {} could not leave; its session will time out", groupId(), failure);
        }
    }

    private void waitOutside() {
        while ((rebalances.staysOut() || rebalances.isUnableToWork()) && !closing) {
            Pause.forMs(RETRY_MS);
        }
        subscribe();
    }

    /**
     * Polls the group's consumer once, triggering any requested rebalance. Returns false after an authorization failure
     * that is not to be retried.
     */
    private boolean step() {
        try {
            boolean hasReads = offsets.serve();
            if (rebalances.isRebalanceWanted()) {
                consumer.enforceRebalance("a member requested a new assignment");
            }
            try {
                consumer.poll(hasReads ? Duration.ZERO : POLL);
            } finally { // a poll can complete the join, and then be woken
                if (consumer.groupMetadata().generationId() >= 0) {
                    others.gone();
                }
            }
            rebalances.throwRefusal();
        } catch (WakeupException woken) {
            return true; // the next iteration sees the close or rebalance request
        } catch (InconsistentGroupProtocolException refusal) {
            others.met(refusal);
            Pause.forMs(RETRY_MS);
        } catch (FencedInstanceIdException fenced) {
            // A configured id is the user's to keep unique, and Kafka Streams stops too.
            if (identity.isEmpty() || fences.provesAnother()) {
                throw fenced;
            }
            LOG.warn(
                    "member of group {} joins again, since a broker may have fenced it in error: {}",
                    groupId(),
                    fenced.toString());
            giveUpWork();
            Pause.forMs(RETRY_MS);
            subscribe();
        } catch (RetriableException failure) {
            LOG.warn("member of group {} retries: {}", options.groupId(), failure.toString());
            Pause.forMs(RETRY_MS);
        } catch (AuthorizationException failure) {
            return isAskedAgain(failure);
        }
        return true;
    }

    private boolean isAskedAgain(AuthorizationException failure) {
        RuntimeException explained = acls.explainGroup(
                acls.explainTopic(failure, AclOperation.DESCRIBE, options.topics()), options.groupId());
        if (!rebalances.refused(explained)) {
            return false;
        }
        LOG.warn("member of group {} retries its request: {}", options.groupId(), explained.toString());
        Pause.forMs(RETRY_MS);
        return true;
    }

    private void leave(boolean leaves) {
        try {
            if (leaves) {
                VersionedCalls.closeAndLeave(consumer, admin, LEAVE_LIMIT);
            } else {
                VersionedCalls.close(consumer, LEAVE_LIMIT);
            }
        } catch (RuntimeException failure) {
            LOG.warn("member of group {} could not leave cleanly", options.groupId(), failure);
        }
    }

    /** Returns the group metadata that a producer needs to commit offsets. */
    @SuppressWarnings("removal") // only this constructor can convert a membership wrapped by a test
    static ConsumerGroupMetadata metadataOf(GroupMembership membership) {
        return membership instanceof KafkaMembership own
                ? own.rebalances.place()
                : new ConsumerGroupMetadata(
                        membership.groupId(), membership.generation(), membership.memberId(), Optional.empty());
    }

    /** Tells a member of offsets whose commit is about to be requested. */
    static void committing(
            GroupMembership membership, ConsumerGroupMetadata sent, Map<TopicPartition, OffsetAndMetadata> offsets) {
        if (membership instanceof KafkaMembership own) {
            own.offsets.committing(offsets, sent);
        }
    }

    /**
     * Returns the exception to report for an offset commit that failed with {@code refused}. If the group merely
     * rebalanced and kept this member, it is a {@code RebalanceInProgressException}: the transaction can be redone with
     * the same producer.
     *
     * @param sent the group metadata sent with the offsets
     */
    static RuntimeException refusal(
            GroupMembership membership, ConsumerGroupMetadata sent, CommitFailedException refused) {
        if (membership instanceof KafkaMembership own && own.rebalances.hasGoneOnFrom(sent, REBALANCE_LIMIT)) {
            RebalanceInProgressException overtaken =
                    new RebalanceInProgressException("a rebalance of group " + sent.groupId()
                            + " has overtaken the transaction: it was sent in generation " + sent.generationId()
                            + ", and the group is in " + own.generation());
            overtaken.initCause(refused);
            return overtaken;
        }
        return refused;
    }

    Map<MetricName, ? extends Metric> metrics() {
        return consumer.metrics();
    }

    /** Returns the consumer, for its thread-safe calls only. */
    Consumer<byte[], byte[]> consumer() {
        return consumer;
    }

    @Override
    public String groupId() {
        return options.groupId();
    }

    @Override
    public String memberId() {
        return rebalances.place().memberId();
    }

    @Override
    public int generation() {
        return rebalances.place().generationId();
    }

    @Override
    public int memberSince() {
        return rebalances.memberSince();
    }

    @Override
    public Optional<String> instanceId() {
        return rebalances.place().groupInstanceId();
    }

    @Override
    public Optional<Peers> peers() {
        return instanceId().map(_ -> peers);
    }

    @Override
    public void requestRound() {
        rebalances.want();
        consumer.wakeup();
    }

    @Override
    public Optional<Runnable> delayRebalance() {
        return rebalances.delay();
    }

    @Override
    public void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {
        requireMember();
        offsets.confirm(partitions, read, rebalances.place());
    }

    private void requireMember() {
        if (ended) {
            var refused = new CommitFailedException("this instance is not a member of group " + groupId()
                    + " any more: its tasks may have been reassigned");
            refused.initCause(endedBy);
            throw refused;
        }
    }

    @Override
    public void confirm(int usedGeneration) {
        requireMember();
        // The member's own view may be stale after a pause, so the coordinator is asked.
        String memberId = memberId();
        ConsumerGroupDescription group;
        try {
            group = describeGroup(confirmer.get(), groupId());
        } catch (GroupIdNotFoundException deletedWhenEmpty) {
            throw new MemberExpelledException(groupId(), memberId);
        }
        if (group.members().stream().noneMatch(member -> member.consumerId().equals(memberId))) {
            throw new MemberExpelledException(groupId(), memberId);
        }
    }

    static ConsumerGroupDescription describeGroup(Admin client, String groupId) {
        var limit = new DescribeConsumerGroupsOptions().timeoutMs((int) REBALANCE_LIMIT.toMillis());
        return KafkaFailures.await(
                client.describeConsumerGroups(Set.of(groupId), limit).describedGroups(), groupId);
    }

    @Override
    public void suspend() {
        keepsPlace = true;
        close();
    }

    @Override
    public void close() {
        if (closing) {
            return;
        }
        closing = true;
        consumer.wakeup();
        if (!thread.join(LEAVE_LIMIT.plus(LEAVE_LIMIT))) {
            LOG.warn("member of group {} has not left in time; its session will time out", options.groupId());
        }
        onClose.run();
    }

    /** Keeps a group member's consumer from fetching its partitions, which the workers read with their own consumers. */
    private record UnreadPartitions(Consumer<?, ?> consumer) implements ConsumerRebalanceListener {
        /** Without a position, even a paused consumer looks up committed offsets, and fails if there are none. */
        private static final long UNUSED_POSITION = Long.MAX_VALUE;

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
            partitions.forEach(partition -> consumer.seek(partition, UNUSED_POSITION));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            // Tasks keep running during a rebalance, and commit their offsets themselves.
        }
    }
}
