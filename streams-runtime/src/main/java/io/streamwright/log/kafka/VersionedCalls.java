package io.streamwright.log.kafka;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;

/** Makes the calls that differ between supported versions of kafka-clients. No other class may use API newer than 3.9. */
@SuppressWarnings({"deprecation", "removal"}) // older clients lack the replacements
final class VersionedCalls {
    private static final boolean HAS_NEXT_OFFSETS = hasMethod(ConsumerRecords.class, ".nextOffsets(");

    /** Whether producers use transaction version 2 where brokers offer it. Like KIP-1094, it came with release 4.0. */
    static final boolean HAS_TRANSACTION_VERSION_2 = HAS_NEXT_OFFSETS;

    private static final boolean HAS_LIST_GROUPS = hasMethod(Admin.class, ".listGroups(");
    private static final boolean HAS_CLOSE_OPTIONS = hasMethod(Consumer.class, ".CloseOptions)");

    private static final boolean HAS_ID_PATTERN =
            hasMethod(ListTransactionsOptions.class, ".filterOnTransactionalIdPattern(");

    /** Whether clients can push the metrics of an application (KIP-1076). */
    static final boolean HAS_METRIC_SUBSCRIPTIONS = hasMethod(Admin.class, ".registerMetricForSubscription(");

    private VersionedCalls() {}

    private static boolean hasMethod(Class<?> type, String signaturePart) {
        return Arrays.stream(type.getMethods())
                .anyMatch(method -> method.toString().contains(signaturePart));
    }

    /**
     * Returns the positions that a poll advanced, also past markers and aborted records (KIP-1094).
     *
     * @param before the positions before the poll
     */
    static Map<TopicPartition, OffsetAndMetadata> nextOffsets(
            Consumer<?, ?> consumer, ConsumerRecords<?, ?> polled, Map<TopicPartition, Long> before) {
        return HAS_NEXT_OFFSETS ? polled.nextOffsets() : advancedPositions(consumer, before);
    }

    /**
     * Returns the consumer's positions that have advanced past those in {@code before}, without blocking. A position
     * that the consumer is still validating is omitted until a later call.
     */
    static Map<TopicPartition, OffsetAndMetadata> advancedPositions(
            Consumer<?, ?> consumer, Map<TopicPartition, Long> before) {
        Map<TopicPartition, OffsetAndMetadata> advanced = new HashMap<>();
        before.forEach((partition, old) -> position(consumer, partition)
                .filter(position -> position > old)
                .ifPresent(position -> advanced.put(partition, new OffsetAndMetadata(position))));
        return advanced;
    }

    private static Optional<Long> position(Consumer<?, ?> consumer, TopicPartition partition) {
        try {
            return Optional.of(consumer.position(partition, Duration.ZERO));
        } catch (TimeoutException beingValidated) {
            return Optional.empty();
        } catch (WakeupException woken) {
            consumer.wakeup(); // for the next poll
            return Optional.empty();
        }
    }

    static Set<String> groupIds(Admin admin) {
        if (HAS_LIST_GROUPS) {
            return KafkaFailures.await(admin.listGroups().all()).stream()
                    .map(GroupListing::groupId)
                    .collect(Collectors.toSet());
        }
        return KafkaFailures.await(admin.listConsumerGroups().all()).stream()
                .map(group -> group.groupId())
                .collect(Collectors.toSet());
    }

    /**
     * Lists at least the transactional ids that match a pattern (KIP-1152). Without that filter, brokers log a denial
     * for each id of another user.
     */
    static Collection<TransactionListing> transactions(Admin admin, String pattern, int timeoutMs) {
        Function<ListTransactionsOptions, Collection<TransactionListing>> list =
                options -> KafkaFailures.awaitAllBrokers(() ->
                        admin.listTransactions(options.timeoutMs(timeoutMs)).all());
        Optional<Collection<TransactionListing>> filtered = HAS_ID_PATTERN
                ? KafkaFailures.unlessRefused(
                        () -> list.apply(new ListTransactionsOptions().filterOnTransactionalIdPattern(pattern)))
                : Optional.empty();
        return filtered.orElseGet(() -> list.apply(new ListTransactionsOptions()));
    }

    /** Needs {@link #HAS_METRIC_SUBSCRIPTIONS}. */
    static MetricsPush.Subscription subscription(Admin admin) {
        return new MetricsPush.Subscription(
                admin::registerMetricForSubscription, admin::unregisterMetricFromSubscription);
    }

    /** Needs {@link #HAS_METRIC_SUBSCRIPTIONS}. */
    static MetricsPush.Subscription subscription(Consumer<?, ?> consumer) {
        return new MetricsPush.Subscription(
                consumer::registerMetricForSubscription, consumer::unregisterMetricFromSubscription);
    }

    static boolean isPreparingRebalance(ConsumerGroupDescription group) {
        return group.state().name().equals("PREPARING_REBALANCE");
    }

    /** Closes a consumer. A static member remains in its group. */
    static void close(Consumer<?, ?> consumer, Duration timeout) {
        if (HAS_CLOSE_OPTIONS) {
            consumer.close(CloseOptions.timeout(timeout));
        } else {
            consumer.close(timeout);
        }
    }

    /** Closes a consumer and removes it from its group, even if it is a static member (KIP-1092). */
    static void closeAndLeave(Consumer<?, ?> consumer, Admin admin, Duration timeout) {
        if (HAS_CLOSE_OPTIONS) {
            consumer.close(CloseOptions.timeout(timeout)
                    .withGroupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
            return;
        }
        ConsumerGroupMetadata member = consumer.groupMetadata();
        consumer.close(timeout);
        member.groupInstanceId().ifPresent(id -> removeMember(admin, member.groupId(), id, timeout));
    }

    /** Removes a static member from its group. */
    static void removeMember(Admin admin, String groupId, String instanceId, Duration timeout) {
        var removal = new RemoveMembersFromConsumerGroupOptions(Set.of(new MemberToRemove(instanceId)));
        removal.timeoutMs(Math.toIntExact(timeout.toMillis()));
        KafkaFailures.await(
                admin.removeMembersFromConsumerGroup(groupId, removal).all());
    }
}
