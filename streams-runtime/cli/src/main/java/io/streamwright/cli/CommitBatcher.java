package io.streamwright.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.TopicWriter;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Collects records and commits them in short transactions. None is open while the input is idle, or after Ctrl-C.
 *
 * <p>Confined to the command's thread, apart from its shutdown hook.
 */
final class CommitBatcher implements AutoCloseable {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_RECORDS = 100_000;
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private final TopicWriter<byte[], byte[]> writer;
    private final LongConsumer onCommit;
    private final List<Pending> pending = new ArrayList<>();

    /** Held during a transaction, and by the shutdown hook for good. */
    private final Semaphore writing = new Semaphore(1, true);

    private long pendingBytes;
    private long committed;

    /** Creates a batcher that reports the total number of committed records after each commit. */
    CommitBatcher(TopicWriter<byte[], byte[]> writer, LongConsumer onCommit) {
        this.writer = writer;
        this.onCommit = onCommit;
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            var _ = Uninterruptibles.tryAcquireUninterruptibly(writing, SHUTDOWN_TIMEOUT);
                        },
                        "finish-transaction"));
    }

    /** Returns a view of the stream that commits before a read that may block. */
    InputStream committingWhenIdle(InputStream stream) {
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                if (available() == 0) {
                    commit();
                }
                return super.read(buffer, offset, length);
            }
        };
    }

    void add(byte @Nullable [] key, byte @Nullable [] value, long timestampMs) {
        pending.add(new Pending(key, value, timestampMs));
        pendingBytes += (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        if (pendingBytes >= MAX_BYTES || pending.size() >= MAX_RECORDS) {
            commit();
        }
    }

    private void commit() {
        if (pending.isEmpty()) {
            return;
        }
        writing.acquireUninterruptibly();
        try {
            pending.forEach(record -> writer.write(record.key, record.value, record.timestampMs));
            writer.commit();
            committed += pending.size();
            onCommit.accept(committed);
        } catch (KafkaException failure) {
            // TopicWriter attaches the failure of its abort, without which the outcome is not certain.
            String outcome = failure.getSuppressed().length == 0 ? " failed" : " may or may not have committed";
            throw new KafkaException(
                    "the transaction of records " + (committed + 1) + " to " + (committed + pending.size()) + outcome,
                    failure);
        } finally {
            pending.clear();
            pendingBytes = 0;
            writing.release();
        }
    }

    /** Commits the remaining records. */
    @Override
    public void close() {
        commit();
    }

    private record Pending(byte @Nullable [] key, byte @Nullable [] value, long timestampMs) {}
}
