package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.awaitility.Awaitility;

/** Reads a broker's user-visible state. */
final class BrokerContents {
    private BrokerContents() {}

    /** Ends all transactions, deletes all groups and all topics but the broker's own. */
    static void clear(Admin admin) {
        List<String> open = await(admin.listTransactions(
                                new ListTransactionsOptions().filterStates(Set.of(TransactionState.ONGOING)))
                        .all())
                .stream()
                .map(TransactionListing::transactionalId)
                .toList();
        await(admin.fenceProducers(open).all());
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions() // a member can time out while it is being removed
                .until(() -> VersionedCalls.groupIds(admin).stream().allMatch(group -> delete(admin, group)));
        Set<String> topics = await(admin.listTopics().names());
        await(admin.deleteTopics(topics).all());
    }

    /** Deletes a group, or else removes the members that an earlier test left in it and returns false. */
    private static boolean delete(Admin admin, String group) {
        try {
            await(admin.deleteConsumerGroups(Set.of(group)).all());
            return true;
        } catch (GroupNotEmptyException hasMembers) {
            await(admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all());
            return false;
        }
    }
}
