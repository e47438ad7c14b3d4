package io.streamwright.log.embedded.execution;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A request to apply one retention or compaction change that the cleaner thread has prepared. It is skipped if the
 * topic's settings or the partition's old batches have changed since. It needs no sync: a crash can only undo whole
 * changes, latest first. The result is the progress afterwards, or empty if the change was skipped.
 *
 * @param topic the settings that the change is based on
 * @param expected the partition's retention and compaction progress when the change was prepared
 */
public record CleanPartition(PartitionKey key, TopicSpec topic, CleanerCheckpoint expected, Step step)
        implements Call.Operation<Optional<CleanerCheckpoint>> {

    /**
     * One change by the cleaner below the last stable offset: deleting or replacing batches, or storing its progress.
     */
    public sealed interface Step {
        void apply(ProtocolExecutor log, PartitionId id);
    }

    /**
     * Advances the log start offset for retention, deleting the batches before it.
     *
     * @param startOffset the new log start offset, at a batch boundary
     * @param sizeBytes the total size of the deleted batches
     */
    public record Expire(long startOffset, long sizeBytes) implements Step {
        @Override
        public void apply(ProtocolExecutor log, PartitionId id) {
            HostedPartition partition = log.state().partition(id);
            log.change(partition, partition.state().decideTrim(startOffset), null);
            log.groupCommit().flush();
            log.groupCommit().dropTrimmed(partition, OptionalLong.of(sizeBytes));
        }
    }

    /**
     * Replaces stored batches with compacted ones that cover the same offsets.
     *
     * @param replacedBytes the total size of the old batches
     */
    public record Replace(List<RecordBatch> batches, long replacedBytes) implements Step {
        @Override
        public void apply(ProtocolExecutor log, PartitionId id) {
            HostedPartition partition = log.state().partition(id);
            long endOffset = batches.getLast().nextOffset();
            StorageWrite write = log.groupCommit().write();
            write.dropBatches(partition.key(), batches.getFirst().baseOffset(), endOffset, replacedBytes);
            batches.forEach(batch -> write.append(partition.key(), batch));
            partition.view().evictBefore(endOffset);
            partition.checkpoint(partition
                    .usage()
                    .checkpoint()
                    .shrunkBy(replacedBytes
                            - batches.stream().mapToLong(RecordBatch::sizeBytes).sum()));
            log.groupCommit().snapshot(partition); // recovery cannot replay compacted batches
        }
    }

    /** Stores the cleaner's progress. */
    public record Advance(CleanerCheckpoint checkpoint) implements Step {
        @Override
        public void apply(ProtocolExecutor log, PartitionId id) {
            HostedPartition partition = log.state().partition(id);
            partition.state().forgetAbortedBefore(checkpoint.cleanOffset());
            partition.checkpoint(checkpoint);
            log.groupCommit().snapshot(partition);
        }
    }

    @Override
    public void execute(ProtocolExecutor log, Call<Optional<CleanerCheckpoint>> call) {
        HostedPartition partition = log.state().find(key);
        StoredTopic stored = log.state().topic(key.topic());
        if (partition == null
                || stored == null
                || !stored.spec().equals(topic)
                || !partition.usage().checkpoint().equals(expected)
                || partition.state().startOffset() != expected.droppedOffset()) {
            call.succeed(log, Optional.empty());
            return;
        }
        step.apply(log, partition.state().id());
        call.succeed(log, Optional.of(partition.usage().checkpoint()));
    }
}
