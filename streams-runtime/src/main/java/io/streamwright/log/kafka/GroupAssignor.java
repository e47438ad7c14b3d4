package io.streamwright.log.kafka;

import io.streamwright.log.client.GroupParticipant;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;

/**
 * Carries member metadata and assignments in the user data of the consumer protocol. The partitions that it assigns
 * only show their owners to Kafka's tools: readers are assigned those of their tasks manually.
 *
 * <p>Instantiated by the consumer of a {@link KafkaMembership}, and confined to that membership's thread.
 */
public final class GroupAssignor implements ConsumerPartitionAssignor, Configurable {
    /** The consumer setting through which this assignor receives its {@link Rebalances} callbacks. */
    static final String REBALANCES = "streamwright.member.rebalances";

    /** The assignment protocol of instances. */
    static final String PROTOCOL = "streamwright";

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private Rebalances rebalances = new Unconfigured();

    /** Creates the assignor; the Kafka consumer calls this by reflection. */
    public GroupAssignor() {}

    @Override
    public void configure(Map<String, ?> configs) {
        if (configs.get(REBALANCES) instanceof Rebalances given) {
            rebalances = given;
        }
    }

    @Override
    public String name() {
        return rebalances.protocol();
    }

    @Override
    public ByteBuffer subscriptionUserData(Set<String> topics) {
        return ByteBuffer.wrap(rebalances.introduce());
    }

    @Override
    public GroupAssignment assign(Cluster metadata, GroupSubscription groupSubscription) {
        Map<String, byte[]> introductions = new HashMap<>();
        groupSubscription
                .groupSubscription()
                .forEach((member, subscription) -> introductions.put(member, bytes(subscription.userData())));
        Map<String, byte[]> parts = rebalances.lead(introductions);
        Map<String, Set<TopicPartition>> owners = rebalances.owners(introductions, parts);
        Map<String, Assignment> assignments = new HashMap<>();
        parts.forEach((member, part) -> {
            Subscription subscription =
                    Objects.requireNonNull(groupSubscription.groupSubscription().get(member), member);
            // A consumer rejects an assignment with a topic that it has not subscribed to yet.
            Set<String> subscribed = Set.copyOf(subscription.topics());
            List<TopicPartition> partitions = owners.getOrDefault(member, Set.of()).stream()
                    .filter(partition -> subscribed.contains(partition.topic()))
                    .toList();
            assignments.put(member, new Assignment(partitions, ByteBuffer.wrap(part)));
        });
        return new GroupAssignment(assignments);
    }

    private static byte[] bytes(ByteBuffer userData) {
        ByteBuffer data = (userData == null ? NOTHING : userData).duplicate();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }

    @Override
    public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
        rebalances.assigned(metadata, bytes(assignment.userData()));
    }

    /** A member's rebalance callbacks, mirroring {@link GroupParticipant}. Called on the membership thread. */
    interface Rebalances {

        /** Returns the assignment protocol name, which all members of a group must share. */
        String protocol();

        /** Returns the metadata that this member sends to the group leader when it joins a rebalance. */
        byte[] introduce();

        /**
         * Computes each member's encoded assignment from the metadata of all {@code members}, both by member id. Called
         * only on the group leader.
         */
        Map<String, byte[]> lead(Map<String, byte[]> members);

        /** Returns the partitions of each member, given the argument and the result of {@link #lead}. */
        Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments);

        /**
         * Called when the rebalance has completed.
         *
         * @param place this member's id and the new generation
         * @param part this member's encoded assignment from the group leader
         */
        void assigned(ConsumerGroupMetadata place, byte[] part);
    }

    /** Rejects use of the assignor in a consumer that Streamwright did not create. */
    private static final class Unconfigured implements Rebalances {
        @Override
        public String protocol() {
            return PROTOCOL;
        }

        @Override
        public byte[] introduce() {
            throw outside();
        }

        @Override
        public Map<String, byte[]> lead(Map<String, byte[]> members) {
            throw outside();
        }

        @Override
        public Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments) {
            throw outside();
        }

        @Override
        public void assigned(ConsumerGroupMetadata place, byte[] part) {
            throw outside();
        }

        private static InconsistentGroupProtocolException outside() {
            return new InconsistentGroupProtocolException(
                    "this assignor works for members of Streamwright applications only");
        }
    }
}
