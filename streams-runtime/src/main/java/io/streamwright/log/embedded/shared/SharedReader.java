package io.streamwright.log.embedded.shared;

import com.google.common.collect.Maps;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.embedded.socket.Fetch;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;

/**
 * A reader that keeps its own positions, and so continues when another process takes over the embedded log.
 *
 * <p>Confined to the first thread that uses it, except for {@link #wakeup} and {@link #close}.
 */
final class SharedReader implements LogReader {
    private final LogAdmin topics;
    private final OwnerLink link;
    private final ReaderOptions options;
    private final Consumer<LogReader> onClose;
    private final Owner owner = new Owner("log reader");
    private final AtomicBoolean wakeupRequested = new AtomicBoolean();

    private Map<TopicPartition, Cursor> cursors = Map.of();

    // Volatile: close() may be called during a poll.
    private volatile boolean closed;

    SharedReader(LogAdmin topics, OwnerLink link, ReaderOptions options, Consumer<LogReader> onClose) {
        this.topics = topics;
        this.link = link;
        this.options = options;
        this.onClose = onClose;
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        owner.check();
        List<TopicPartition> added = partitions.stream()
                .filter(partition -> !cursors.containsKey(partition))
                .toList();
        topics.startOffsets(added); // fails for a partition that does not exist
        Map<String, Uuid> ids = topics.topicIds(
                added.stream().map(TopicPartition::topic).distinct().toList());
        cursors = Maps.toMap(
                partitions,
                partition -> cursors.containsKey(partition)
                        ? cursor(partition)
                        : new Cursor(Objects.requireNonNull(ids.get(partition.topic()))));
        link.close(); // the session may still refer to a deleted topic of the same name
    }

    @Override
    public Set<TopicPartition> assignment() {
        owner.check();
        return cursors.keySet();
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("negative offset " + offset + " for partition " + partition);
        }
        cursor(partition).position = OptionalLong.of(offset);
    }

    @Override
    public long position(TopicPartition partition) {
        return cursor(partition)
                .position
                .orElseThrow(
                        () -> new IllegalStateException("partition " + partition + " has no position: seek first"));
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).paused = true);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).paused = false);
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        if (cursor(partition).position.isEmpty()) {
            return OptionalLong.empty();
        }
        long stableOffset =
                Objects.requireNonNull(topics.stableOffsets(List.of(partition)).get(partition));
        return OptionalLong.of(Math.max(0, stableOffset - position(partition)));
    }

    private Cursor cursor(TopicPartition partition) {
        owner.check();
        Cursor cursor = cursors.get(partition);
        if (cursor == null) {
            throw new IllegalStateException("partition " + partition + " is not assigned to this reader");
        }
        return cursor;
    }

    @Override
    public List<FetchedRecords> poll(Duration timeout) {
        owner.check();
        long startNanos = Clock.system().nanoTime();
        Duration remaining = timeout;
        do {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptException("poll of " + cursors.keySet() + " was interrupted");
            }
            if (wakeupRequested.getAndSet(false)) {
                break;
            }
            List<FetchedRecords> fetched = fetch(remaining);
            if (!fetched.isEmpty()) {
                fetched.forEach(records -> seek(records.partition(), records.nextOffset()));
                return fetched;
            }
            remaining = timeout.minusNanos(Clock.system().nanoTime() - startNanos);
        } while (!remaining.isNegative());
        return List.of();
    }

    private List<FetchedRecords> fetch(Duration maxWait) {
        if (closed) {
            link.close();
            throw new IllegalStateException("the reader of " + cursors.keySet() + " is closed");
        }
        Map<TopicPartition, Long> positions = new LinkedHashMap<>();
        Map<String, Uuid> topicIds = new HashMap<>();
        cursors.forEach((partition, cursor) -> {
            if (!cursor.paused) {
                positions.put(partition, position(partition));
                topicIds.put(partition.topic(), cursor.topicId);
            }
        });
        Fetch fetch = new Fetch(positions, topicIds, options, maxWait);
        return link.run(connection -> connection.call(Request.FETCH, fetch), _ -> !closed);
    }

    @Override
    public void wakeup() {
        wakeupRequested.set(true);
        link.wakeup();
    }

    @Override
    public void close() {
        closed = true;
        link.close();
        onClose.accept(this);
    }

    private static final class Cursor {
        private final Uuid topicId;
        private OptionalLong position = OptionalLong.empty();
        private boolean paused;

        Cursor(Uuid topicId) {
            this.topicId = topicId;
        }
    }
}
