package io.streamwright.log.kafka;

import com.google.common.collect.Iterables;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.AdminApiLookupStrategy;
import org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Fetches batches as the leader stores them, with the markers and aborted records that a consumer hides. It takes READ on the topic. */
record RawFetch(
        TopicPartition partition, long offset, int maxBytes, AdminApiLookupStrategy<TopicPartition> lookupStrategy)
        implements AdminApiHandler<TopicPartition, PartitionData> {
    /** The last version that has the names of topics instead of their ids (KIP-516). */
    private static final short MAX_VERSION = 12;

    private static final int MAX_BYTES = 1 << 20;

    /** Keeps the fetch of a short range small. */
    private static final int BYTES_PER_OFFSET = 512;

    private static final int MAX_WAIT_MS = 500;

    /**
     * Returns the batches from an existing offset on. The first is whole, and the last may be cut off (KIP-74).
     *
     * @param endOffset where the caller's interest ends, which only sizes the fetch
     * @throws ReflectiveOperationException if this admin client cannot send the request
     */
    static ByteBuffer send(Admin admin, TopicPartition partition, long offset, long endOffset, int timeoutMs)
            throws ReflectiveOperationException {
        int maxBytes = (int) Math.min(endOffset - offset, MAX_BYTES / BYTES_PER_OFFSET) * BYTES_PER_OFFSET;
        var fetch = new RawFetch(partition, offset, maxBytes, LeaderRequests.create(PartitionLeaderStrategy.class));
        // The package of MemoryRecords differs between releases.
        Object records = FetchResponse.class
                .getMethod("recordsOrFail", PartitionData.class)
                .invoke(null, LeaderRequests.call(admin, partition, fetch, timeoutMs));
        return (ByteBuffer) records.getClass().getMethod("buffer").invoke(records);
    }

    @Override
    public String apiName() {
        return "fetch";
    }

    @Override
    public Collection<RequestAndKeys<TopicPartition>> buildRequest(int brokerId, Set<TopicPartition> partitions) {
        var from = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, offset, FetchRequest.INVALID_LOG_START_OFFSET, maxBytes, Optional.empty());
        return List.of(new RequestAndKeys<>(
                FetchRequest.Builder.forConsumer(MAX_VERSION, MAX_WAIT_MS, /* minBytes= */ 1, Map.of(partition, from))
                        .setMaxBytes(maxBytes),
                partitions));
    }

    @Override
    public ApiResult<TopicPartition, PartitionData> handleResponse(
            Node broker, Set<TopicPartition> partitions, AbstractResponse response) {
        PartitionData data = Iterables.getFirst(
                ((FetchResponse) response).responseData(Map.of(), MAX_VERSION).values(), new PartitionData());
        Errors error = Errors.forCode(data.errorCode());
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            return ApiResult.failed(partition, new OffsetOutOfRangeException(Map.of(partition, offset)));
        }
        if (error.exception() instanceof RetriableException) {
            return ApiResult.unmapped(List.of(partition));
        }
        if (error != Errors.NONE) {
            return ApiResult.failed(partition, error.exception());
        }
        // A quota or a slow remote tier gives no batch. The driver then sends the request again.
        return FetchResponse.recordsSize(data) == 0 ? ApiResult.empty() : ApiResult.completed(partition, data);
    }
}
