package io.streamwright.log.embedded.cleaner;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.execution.Call;
import io.streamwright.log.embedded.execution.CleanPartition;
import io.streamwright.log.embedded.execution.LogRequest;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.read.PublishedTopic;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes one partition during one run of compaction and retention, using the offsets and time at the start
 * of that run. Confined to the cleaner thread.
 *
 * <p>Its methods throw {@link CancellationException} once a client has trimmed, altered or deleted the partition.
 */
final class CleaningPass {
    private final LogStorage storage;
    private final Consumer<LogRequest> loop;
    private final PublishedTopic topic;
    private final PartitionView view;
    private final PartitionVisibility visible;
    private final CleanerLimits limits;
    private final long nowMs;
    private CleanerCheckpoint checkpoint;

    CleaningPass(
            LogStorage storage,
            Consumer<LogRequest> loop,
            PublishedTopic topic,
            PartitionView view,
            CleanerLimits limits,
            Clock clock) {
        this.storage = storage;
        this.loop = loop;
        this.topic = topic;
        this.view = view;
        this.limits = limits;
        this.visible = view.visible();
        this.nowMs = clock.nowMs();
        this.checkpoint = visible.usage().checkpoint();
    }

    CleanupPolicy policy() {
        return topic.policy();
    }

    PartitionVisibility visible() {
        return visible;
    }

    CleanerCheckpoint checkpoint() {
        return checkpoint;
    }

    long nowMs() {
        return nowMs;
    }

    long startOffset() {
        return checkpoint.droppedOffset();
    }

    /** Returns the first offset that is not compacted. */
    long dirtyOffset() {
        return Math.max(startOffset(), checkpoint.cleanOffset());
    }

    long sizeBytes() {
        return visible.usage().with(checkpoint).sizeBytes();
    }

    boolean hasReaderBefore(long offset) {
        return view.hasReaderBefore(offset);
    }

    boolean isFull(OffsetMap map) {
        return map.sizeBytes() >= limits.offsetMapBytes();
    }

    BatchAge ageOf(RecordBatch batch) {
        return new BatchAge(batch.appendedAtMs(), visible.shows(batch) ? batch.maxTimestamp() : 0);
    }

    /**
     * Reads the append time and newest timestamp of the batch that contains {@code offset}, which must be below the
     * last stable offset.
     */
    BatchAge ageAt(long offset) {
        return ageOf(read(offset, offset + 1).getFirst());
    }

    boolean hasReached(BatchAge age, long limitMs) {
        return limitMs == 0
                || (nowMs - age.appendedAtMs() >= limitMs
                        && (!policy().followsEventTime()
                                || visible.usage().maxTimestamp() - age.maxTimestamp() >= limitMs));
    }

    /** Returns the committed records of a batch below the last stable offset, from the log start offset on. */
    List<LogRecord> committed(RecordBatch batch) {
        return visible.shows(batch) ? batch.decode(startOffset()) : List.of();
    }

    Iterable<RecordBatch> batches(long fromOffset, long endOffset) {
        return Iterables.concat(chunks(fromOffset, endOffset));
    }

    /**
     * Lazily reads the batches of an offset range, in lists of limited byte size. Storage is not locked between lists,
     * so the caller may wait for the log's event loop.
     */
    Iterable<List<RecordBatch>> chunks(long fromOffset, long endOffset) {
        return () -> new AbstractIterator<List<RecordBatch>>() {
            private long offset = fromOffset;

            @Override
            protected @Nullable List<RecordBatch> computeNext() {
                if (offset >= endOffset) {
                    return endOfData();
                }
                List<RecordBatch> chunk = read(offset, endOffset);
                offset = Iterables.getLast(chunk).nextOffset();
                return chunk;
            }
        };
    }

    private List<RecordBatch> read(long fromOffset, long endOffset) {
        List<RecordBatch> chunk = new ArrayList<>();
        long[] bytes = {0};
        storage.readBatches(view.key(), fromOffset, batch -> {
            if (batch.baseOffset()
                    > (chunk.isEmpty() ? fromOffset : Iterables.getLast(chunk).nextOffset())) {
                return false; // compacting across a gap would hide it
            }
            chunk.add(batch);
            bytes[0] += batch.sizeBytes();
            return batch.nextOffset() < endOffset && bytes[0] < limits.chunkBytes();
        });
        if (view.isDeleted() || view.visible().startOffset() != startOffset()) {
            throw outdated();
        }
        if (chunk.isEmpty()) {
            throw new CorruptRecordException(
                    "the batch at offset " + fromOffset + " is missing; " + RecordBatch.REMEDY_FOR_DAMAGE);
        }
        return chunk;
    }

    /**
     * Sends a change of the partition's batches or cleaner checkpoint to the log's event loop, and waits until it is
     * applied.
     */
    void apply(CleanPartition.Step step) {
        CompletableFuture<Optional<CleanerCheckpoint>> reply = new CompletableFuture<>();
        loop.accept(new Call<>(new CleanPartition(view.key(), topic.spec(), checkpoint, step), reply));
        checkpoint = reply.join().orElseThrow(this::outdated);
    }

    private CancellationException outdated() {
        return new CancellationException(view.key().topicPartition() + " was changed during the pass");
    }
}
