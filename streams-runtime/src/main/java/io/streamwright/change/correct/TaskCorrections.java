package io.streamwright.change.correct;

import com.google.common.collect.Lists;
import io.streamwright.change.correct.CorrectionFeed.Part;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders.Hold;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task's parts of the corrections, beside its input.
 *
 * <p><b>Rule: a correction is the present row of its key, or a tombstone, and goes only to the output.</b> From then on, that output has
 * what the operators assume. So the final rows depend neither on when a key is corrected nor on how often. The task still waits for
 * the {@link Backlog}, or consumers would see valid rows disappear for a while.
 *
 * <p>The progress commits with the corrections, in the offset metadata. Confined to the task's thread.
 */
final class TaskCorrections implements WorkSource, OffsetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(TaskCorrections.class);
    private static final String ID = "corrections/id";
    private static final String PARTS = "corrections/parts";
    private static final String OFFSET = "corrections/offset";
    private static final String FAILED = "corrections/failed/";
    private static final long POLL_MS = 20;
    private static final long MIN_RETRY_MS = 250;
    private static final long MAX_RETRY_MS = 60_000;

    private final long id;
    private final List<Part> parts;
    private final TaskAccess task;
    private final LongPredicate hasCaughtUp;
    private final BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader;

    private final Set<String> failed = new HashSet<>();

    private boolean hasBegun;
    private int index;
    private long offset;
    private @Nullable CompletableFuture<KeyBatch> batch;
    private int takenKeys;
    private long retryMs = MIN_RETRY_MS;
    private long readAtMs = Long.MIN_VALUE;

    /** Null until the current part has a key. */
    private @Nullable RowSender sender;

    TaskCorrections(
            long id,
            List<Part> parts,
            TaskAccess task,
            LongPredicate hasCaughtUp,
            BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader) {
        this.id = id;
        this.parts = parts;
        this.task = task;
        this.hasCaughtUp = hasCaughtUp;
        this.reader = reader;
    }

    static int partsSent(long id, OffsetValues committed) {
        return committed.get(ID) == id ? (int) committed.get(PARTS) : 0;
    }

    /** Returns those of some outputs in which a task has left keys uncorrected. */
    static List<String> failedOutputs(long id, Collection<String> outputs, OffsetValues committed) {
        return outputs.stream()
                .filter(output -> committed.get(ID) == id && committed.get(FAILED + output) != OffsetValues.NONE)
                .toList();
    }

    @Override
    public void restore(OffsetValues committed) {
        hasBegun = committed.get(ID) == id;
        index = partsSent(id, committed);
        offset = hasBegun ? committed.get(OFFSET) : 0;
        failed.clear();
        failed.addAll(failedOutputs(id, Lists.transform(parts, Part::output), committed));
        if (batch != null) {
            batch.cancel(false);
        }
        batch = null;
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (hasBegun) {
            saved.put(ID, id);
            saved.put(PARTS, index);
            saved.put(OFFSET, offset);
            failed.forEach(output -> saved.put(FAILED + output, 1));
        }
    }

    @Override
    public Precedence precedence() {
        return Precedence.BEFORE_RECORDS;
    }

    @Override
    public boolean holdsInput() {
        return false;
    }

    @Override
    public boolean owesResults() {
        return index < parts.size() && !task.holds(Hold.WALL_CLOCK) && retryMs < MAX_RETRY_MS;
    }

    @Override
    public long untilDueMs() {
        return owesResults() ? POLL_MS : Long.MAX_VALUE;
    }

    @Override
    public boolean isDue(long nowMs) {
        if (index == parts.size() || task.holds(Hold.WALL_CLOCK) || nowMs < readAtMs) {
            return false;
        }
        hasBegun = hasBegun || hasCaughtUp.test(nowMs);
        return hasBegun && hasBatch(nowMs);
    }

    private boolean hasBatch(long nowMs) {
        Part part = parts.get(index);
        if (batch == null) {
            batch = reader.apply(part, offset);
            takenKeys = 0;
        }
        if (!batch.isDone()) {
            return false;
        }
        try {
            PartitionLookups.resultOf(batch);
            retryMs = MIN_RETRY_MS;
            return true;
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            if (LogErrors.isDenied(failure) || retryMs == MAX_RETRY_MS) {
                retryMs = MAX_RETRY_MS;
                LOG.warn(
                        "output {} is not corrected until the application can READ topic {}: {}",
                        part.output(),
                        part.correction().topic(),
                        failure.toString());
            }
            batch = null;
            readAtMs = nowMs + retryMs;
            retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
            return false;
        }
    }

    @Override
    public Unit runNext() {
        KeyBatch read = Objects.requireNonNull(batch).join();
        if (takenKeys < read.keys().size()) {
            StaleKey key = read.keys().get(takenKeys++);
            offset = key.offset() + 1;
            task.flushCaches();
            if (sender == null) {
                sender = new RowSender(parts.get(index), task.context(), task.nodes());
            }
            sender.correct(key);
            if (sender.hasFailed()) {
                failed.add(parts.get(index).output());
            }
            return Unit.STEP;
        }
        if (read.isLost()) {
            failed.add(parts.get(index).output());
        }
        batch = null;
        offset = read.nextOffset().orElse(0);
        if (read.nextOffset().isEmpty()) {
            close();
            index++;
        }
        return Unit.LEFT_OUT;
    }

    @Override
    public void close() {
        RowSender open = sender;
        sender = null;
        if (open != null) {
            open.close();
        }
    }
}
