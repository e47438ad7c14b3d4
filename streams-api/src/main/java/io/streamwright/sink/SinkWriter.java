package io.streamwright.sink;

import io.streamwright.processor.api.Record;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Writes one partition to a {@link TransactionalSink}. Its calls never overlap, but may come from different threads. */
public interface SinkWriter<K extends @Nullable Object, V extends @Nullable Object> extends AutoCloseable {
    /** Returns the position that was committed when the partition was opened; empty if there was none. */
    Optional<SinkPosition> position();

    /**
     * Identifies the target of the records, such as a table, if that can be replaced by an empty one while the position
     * stays. A position then counts only for the target that it was written with, and a write must fail once the target is
     * replaced. By default empty: every position counts.
     */
    default OptionalLong targetId() {
        return OptionalLong.empty();
    }

    /**
     * Commits the records and the position atomically and durably, with the effect of writing them in order.
     *
     * <p>It must fail and change nothing if the partition was opened again since this writer opened it, or if the
     * system has lost a commit of this writer, as in a failover. After any exception but a rejection the outcome may be
     * unknown, and the writer is closed.
     *
     * @param records may be empty, if only the position has moved or an idle task checks that it still holds
     * @throws RecordRejectedBySinkException if the content of a record is at fault. Nothing was changed, and the writer
     *     gets smaller batches until the record is found. A sink that cannot tell whether a single record is at fault
     *     throws a retriable exception with this one as its cause, and gets that record again with those that follow it
     */
    void write(List<Record<K, V>> records, SinkPosition next);

    /** Releases the writer's resources. */
    @Override
    default void close() {}
}
