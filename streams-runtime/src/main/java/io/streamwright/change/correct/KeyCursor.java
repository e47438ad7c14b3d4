package io.streamwright.change.correct;

import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.PartitionLookups;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes over the keys of some parts, which are read in the background. Confined to the task's thread. */
final class KeyCursor {
    /** How soon an idle worker must look for the next batch. */
    static final long POLL_MS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(KeyCursor.class);
    private static final long MIN_RETRY_MS = 250;
    private static final long MAX_RETRY_MS = 60_000;

    private final List<Part> parts;
    private final BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader;

    private int index;
    private long offset;
    private @Nullable CompletableFuture<KeyBatch> batch;
    private int takenKeys;
    private long retryMs = MIN_RETRY_MS;
    private long readAtMs = Long.MIN_VALUE;

    KeyCursor(List<Part> parts, BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader) {
        this.parts = parts;
        this.reader = reader;
    }

    /** Returns the number of parts that it has passed. */
    int index() {
        return index;
    }

    /** Returns the position in the current part. */
    long offset() {
        return offset;
    }

    void moveTo(int index, long offset) {
        this.index = index;
        this.offset = offset;
        if (batch != null) {
            batch.cancel(false);
        }
        batch = null;
    }

    boolean isAtEnd() {
        return index == parts.size();
    }

    /** Returns whether the last read was denied, or reads have failed for a minute. It still repeats them. */
    boolean isStuck() {
        return retryMs == MAX_RETRY_MS;
    }

    /** Returns whether {@link #next} may be called, and starts a read if that is due. */
    boolean isReady(long nowMs) {
        if (isAtEnd() || nowMs < readAtMs) {
            return false;
        }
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
            if (LogErrors.isDenied(failure) || isStuck()) {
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

    /**
     * Gives the next key to an action, or passes the end of a batch. Returns whether there was a key. It stays in place if the action throws.
     *
     * @param lost learns of a part whose remaining keys were deleted
     */
    boolean next(BiConsumer<Part, StaleKey> action, Consumer<Part> lost) {
        KeyBatch read = Objects.requireNonNull(batch).join();
        if (takenKeys < read.keys().size()) {
            StaleKey key = read.keys().get(takenKeys);
            action.accept(parts.get(index), key);
            takenKeys++;
            offset = key.offset() + 1;
            return true;
        }
        if (read.isLost()) {
            lost.accept(parts.get(index));
        }
        moveTo(
                read.nextOffset().isEmpty() ? index + 1 : index,
                read.nextOffset().orElse(0));
        return false;
    }
}
