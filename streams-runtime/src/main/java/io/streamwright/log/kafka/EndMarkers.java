package io.streamwright.log.kafka;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionOptions;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.internals.AbortTransactionHandler;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.AdminApiLookupStrategy;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/**
 * Writes the end marker of a transaction to one partition, in place of its coordinator. It takes ALTER on the cluster. The
 * broker refuses the marker once the producer has written there with a later epoch.
 */
final class EndMarkers {
    private EndMarkers() {}

    /**
     * Writes a marker and waits for it.
     *
     * @throws KafkaException if it was refused, timed out, or cannot be sent with this admin client
     */
    static void write(Admin admin, TopicPartition partition, ProducerState open, boolean commits, int timeoutMs) {
        var marker = new AbortTransactionSpec(
                partition,
                open.producerId(),
                (short) open.producerEpoch(),
                open.coordinatorEpoch().orElse(0));
        if (commits) {
            try {
                var aborting = LeaderRequests.create(AbortTransactionHandler.class, marker);
                LeaderRequests.call(admin, partition, new Committing(aborting), timeoutMs);
            } catch (ReflectiveOperationException | IllegalArgumentException | LinkageError unsupported) {
                throw new KafkaException(admin.getClass().getName() + " cannot send a commit marker", unsupported);
            }
        } else {
            KafkaFailures.await(admin.abortTransaction(marker, new AbortTransactionOptions().timeoutMs(timeoutMs))
                    .all());
        }
    }

    /** The admin client's API has the request only for aborts. This sends it with the other outcome. */
    private record Committing(AbortTransactionHandler aborting) implements AdminApiHandler<TopicPartition, Void> {
        @Override
        public String apiName() {
            return "commitTransaction";
        }

        @Override
        public AdminApiLookupStrategy<TopicPartition> lookupStrategy() {
            return aborting.lookupStrategy();
        }

        @Override
        public Collection<RequestAndKeys<TopicPartition>> buildRequest(int brokerId, Set<TopicPartition> partitions) {
            WriteTxnMarkersRequest.Builder request = aborting.buildBatchedRequest(brokerId, partitions);
            request.data.markers().forEach(marker -> marker.setTransactionResult(true));
            return List.of(new RequestAndKeys<>(request, partitions));
        }

        @Override
        public ApiResult<TopicPartition, Void> handleResponse(
                Node broker, Set<TopicPartition> partitions, AbstractResponse response) {
            return aborting.handleResponse(broker, partitions, response);
        }
    }
}
