package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Reads from the log's state, and responds once the changes before it are written. */
public record StateQuery<T extends @Nullable Object>(Function<LogState, T> read, CompletableFuture<T> reply)
        implements RequestWithReply<T> {
    /** Reads nothing. Its response signals that recovery has finished. */
    public static LogRequest probe(CompletableFuture<@Nullable Void> reply) {
        return new StateQuery<@Nullable Void>(state -> null, reply);
    }

    /** Requests the coordinator's state for one transactional id. */
    public static LogRequest transactionalId(String id, CompletableFuture<Optional<TransactionMetadata>> reply) {
        return new StateQuery<>(state -> state.coordinator().find(id), reply);
    }

    /** Requests the committed offsets of all groups that have any, by group id, regardless of pending transactions. */
    public static LogRequest groupOffsets(
            CompletableFuture<Map<String, Map<TopicPartition, OffsetAndMetadata>>> reply) {
        return new StateQuery<>(StateQuery::offsetsIn, reply);
    }

    private static Map<String, Map<TopicPartition, OffsetAndMetadata>> offsetsIn(LogState state) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
        state.groups().forEach(group -> offsets.put(group.id().name(), Map.copyOf(group.committed())));
        offsets.values().removeIf(Map::isEmpty);
        return offsets;
    }

    @Override
    public void execute(ProtocolExecutor log) {
        T result = read.apply(log.state());
        log.groupCommit().reply(this, () -> reply.complete(result));
    }
}
