package io.streamwright.task.sink;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of one {@link SinkWriter} away from the task's thread, from its opening to its closing.
 *
 * <p>Confined to the task's thread, which starts a call only when the previous one has ended.
 */
final class SinkSession<K extends @Nullable Object, V extends @Nullable Object> {
    private static final Logger LOG = LoggerFactory.getLogger(SinkSession.class);

    private final SinkCalls calls;
    private final TopicPartition partition;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    // Volatile: shared with the threads of the calls.
    private volatile @Nullable SinkWriter<K, V> writer;
    private volatile boolean isClosed;

    SinkSession(SinkCalls calls, TopicPartition partition) {
        this.calls = calls;
        this.partition = partition;
        calls.taskOpened();
    }

    CompletableFuture<Optional<SinkPosition>> open(TransactionalSink<K, V> sink) {
        return start(() -> {
            SinkWriter<K, V> opened = requireNonNull(sink.open(partition), "the sink's open() returned null");
            writer = opened;
            return opened.position();
        });
    }

    CompletableFuture<SinkPosition> write(List<Record<K, V>> records, SinkPosition next) {
        return start(() -> {
            requireNonNull(writer).write(records, next);
            return next;
        });
    }

    private <T> CompletableFuture<T> start(Supplier<T> call) {
        CompletableFuture<T> result = calls.submit(() -> {
            if (isClosed) { // a late opening would fence the next owner
                throw new CancellationException("the task of " + partition + " has closed");
            }
            return call.get();
        });
        last = result;
        return result;
    }

    long bufferBytes() {
        return calls.bufferBytes();
    }

    /** Closes the writer when its running call has ended. The next opening learns the outcome of that call. */
    void close() {
        isClosed = true;
        calls.taskClosed();
        var unused = last.whenComplete((result, failure) -> calls.execute(this::closeWriter));
    }

    private void closeWriter() {
        SinkWriter<K, V> opened = writer;
        try {
            if (opened != null) {
                opened.close();
            }
        } catch (Throwable e) {
            LOG.warn("cannot close the sink's writer of {}", partition, e);
        }
    }
}
