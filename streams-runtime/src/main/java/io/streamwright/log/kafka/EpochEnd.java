package io.streamwright.log.kafka;

import com.google.common.collect.Iterables;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.AdminApiLookupStrategy;
import org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/** Asks a partition's leader where the records of a leader epoch end in its log (KIP-320). It takes DESCRIBE on the topic. */
record EpochEnd(TopicPartition partition, int leaderEpoch, AdminApiLookupStrategy<TopicPartition> lookupStrategy)
        implements AdminApiHandler<TopicPartition, OptionalLong> {

    /**
     * Returns nothing if the leader knows only earlier epochs.
     *
     * @throws ReflectiveOperationException if this admin client cannot send the request
     */
    static OptionalLong lookUp(Admin admin, TopicPartition partition, int leaderEpoch, int timeoutMs)
            throws ReflectiveOperationException {
        var lookup = new EpochEnd(partition, leaderEpoch, LeaderRequests.create(PartitionLeaderStrategy.class));
        return LeaderRequests.call(admin, partition, lookup, timeoutMs);
    }

    @Override
    public String apiName() {
        return "offsetsForLeaderEpoch";
    }

    @Override
    public Collection<RequestAndKeys<TopicPartition>> buildRequest(int brokerId, Set<TopicPartition> partitions) {
        var topics = new OffsetForLeaderTopicCollection();
        var asked = new OffsetForLeaderPartition()
                .setPartition(partition.partition())
                .setLeaderEpoch(leaderEpoch);
        // The base classes of these collections have moved between versions of kafka-clients, so no call may name them.
        Collections.addAll(
                topics, new OffsetForLeaderTopic().setTopic(partition.topic()).setPartitions(List.of(asked)));
        return List.of(new RequestAndKeys<>(OffsetsForLeaderEpochRequest.Builder.forConsumer(topics), partitions));
    }

    @Override
    public ApiResult<TopicPartition, OptionalLong> handleResponse(
            Node broker, Set<TopicPartition> partitions, AbstractResponse response) {
        EpochEndOffset end = Iterables.getOnlyElement(
                        ((OffsetsForLeaderEpochResponse) response).data().topics())
                .partitions()
                .getFirst();
        Errors error = Errors.forCode(end.errorCode());
        if (error.exception() instanceof RetriableException) {
            return ApiResult.unmapped(List.of(partition));
        }
        if (error != Errors.NONE) {
            return ApiResult.failed(partition, error.exception());
        }
        return ApiResult.completed(
                partition, end.endOffset() < 0 ? OptionalLong.empty() : OptionalLong.of(end.endOffset()));
    }
}
