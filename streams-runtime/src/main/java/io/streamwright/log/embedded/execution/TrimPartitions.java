package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.storage.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Advances the log start offsets of partitions.
 *
 * @param offsets the first offset to keep, by partition
 * @param reply completes when the earlier records are no longer readable
 */
public record TrimPartitions(Map<PartitionKey, Long> offsets, CompletableFuture<@Nullable Void> reply)
        implements RequestWithReply<@Nullable Void> {
    public TrimPartitions {
        offsets = Map.copyOf(offsets);
    }

    @Override
    public void execute(ProtocolExecutor log) {
        List<HostedPartition> trimmed = new ArrayList<>();
        offsets.forEach((key, offset) -> {
            HostedPartition partition = log.state().find(key);
            if (partition != null) {
                log.change(partition, partition.state().decideTrim(offset), null);
                trimmed.add(partition);
            }
        });
        log.groupCommit().flush();
        trimmed.forEach(partition -> log.groupCommit().dropTrimmed(partition, OptionalLong.empty()));
        log.groupCommit().reply(this, () -> reply.complete(null));
    }
}
