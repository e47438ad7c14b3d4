package io.streamwright.control.topic;

import com.google.common.collect.Iterables;
import io.streamwright.control.Requests;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link DeploymentImage} of a running instance up to date.
 *
 * <p>Normally it only learns the end offset of the topic, from requests that the instance sends anyway. It keeps a reader open while its
 * listener expects an entry.
 *
 * <p>Confined to its thread, except where noted.
 */
public final class ImageFollower implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ImageFollower.class);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long RETRY_MS = 1_000;

    /** Brokers log each denied request. */
    private static final long DENIED_RETRY_MS = 300_000;

    /** Far longer than the transaction of an instance may last. */
    private static final long BLOCKED_MS = 30_000;

    private final DeploymentTopic topic;
    private final TopicPartition partition;
    private final BiConsumer<TopicPartition, LongConsumer> probe;
    private final Listener listener;
    private final Clock clock;
    private final long intervalMs;
    private final Signal signal = new Signal();

    /** From other threads: one for each look-up of the probe, and one for each task that opens. */
    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();

    private final List<CompletableFuture<Boolean>> refreshes = new ArrayList<>();
    private DeploymentImage image;
    private @Nullable LogReader reader;
    private boolean exists;
    private long endOffset;
    private long lookupDueMs = AT_ONCE;
    private long highWatermark;
    private long highWatermarkAtMs;

    /** Acts on the images, on the follower's thread. */
    public interface Listener {
        /**
         * Takes the next image. If this throws, the same entries are read again later.
         *
         * @param before has no entries at the start, and after the topic was deleted
         */
        void onImage(DeploymentImage before, DeploymentImage image);

        /** Learns that the ACLs keep the follower from reading on. */
        void onDenied();

        /** Learns that an open transaction has long been hiding entries, as when a broker has skipped its marker. */
        default void onBlocked(DeploymentTopic topic) {}

        /** Learns that the futures of {@link ImageFollower#refresh} are done. */
        void onRefreshed();

        /** Returns whether the next entry must arrive without delay. */
        boolean expectsEntry(long nowMs);
    }

    /**
     * Creates a follower that continues behind the image which the instance has read at its start.
     *
     * @param probe adds a partition to the instance's next look-up, and passes its end offset on
     */
    public ImageFollower(
            EngineLog log,
            DeploymentImage image,
            BiConsumer<TopicPartition, LongConsumer> probe,
            Listener listener,
            Clock clock) {
        this.topic = new DeploymentTopic(log, image.applicationId());
        this.partition = DeploymentTopic.partitionOf(image.applicationId());
        this.image = image;
        this.probe = probe;
        this.listener = listener;
        this.clock = clock;
        this.highWatermarkAtMs = clock.monotonicMs();
        this.intervalMs = Requests.lookupIntervalMs(log.topics());
    }

    /** Passes the first image to the listener on the calling thread, and starts the loop. */
    public void start(Loops loops) {
        listener.onImage(image.withoutEntries(), image);
        if (image.presence() == DeploymentImage.Presence.READ) {
            found(image.offset());
        }
        lookupDueMs = clock.monotonicMs() + intervalMs;
        loops.start("requests", this, signal);
    }

    /** Returns a future that is done when the listener has all entries that can be read now. Thread-safe. */
    public Future<?> refresh() {
        var done = new CompletableFuture<Boolean>();
        post(() -> refreshes.add(done));
        return done;
    }

    private void post(Runnable message) {
        messages.add(message);
        signal.raise();
    }

    @Override
    public long step(long nowMs) {
        for (Runnable message = messages.poll(); message != null; message = messages.poll()) {
            message.run();
        }
        try {
            if (nowMs >= lookupDueMs || !refreshes.isEmpty()) {
                lookUp();
            }
            if (image.offset() >= endOffset) {
                endRefreshes();
            }
            if (exists && nowMs - highWatermarkAtMs >= BLOCKED_MS) {
                checkIfBlocked(nowMs);
            }
            if (exists && (image.offset() < endOffset || listener.expectsEntry(nowMs))) {
                read();
                return nowMs + 1;
            }
        } catch (AuthorizationException denied) {
            LOG.debug("commands cannot reach this instance through topic {}", topic.name(), denied);
            listener.onDenied();
            lost(nowMs + DENIED_RETRY_MS);
            endRefreshes();
        } catch (RuntimeException failure) { // also that of a log which is closed meanwhile
            LOG.debug("topic {} is read again later", topic.name(), failure);
            lost(clock.monotonicMs() + RETRY_MS);
        }
        closeReader();
        return lookupDueMs;
    }

    private void lookUp() {
        if (exists
                || !topic.log().topics().partitionCounts(Set.of(topic.name())).isEmpty()) {
            found(topic.stableOffset());
            if (endOffset < image.offset()) { // the topic was created again
                closeReader();
                image = image.withoutEntries();
            }
        } else {
            image = image.withoutEntries();
            lost(clock.monotonicMs() + intervalMs);
        }
    }

    private void checkIfBlocked(long nowMs) {
        long earlier = highWatermark;
        highWatermarkAtMs = nowMs;
        highWatermark = Iterables.getOnlyElement(
                topic.log().topics().endOffsets(Set.of(partition)).values());
        if (image.offset() < Math.min(earlier, highWatermark)) {
            listener.onBlocked(topic);
        }
    }

    private void found(long offset) {
        exists = true;
        endOffset = offset;
        lookupDueMs = offset < image.offset() ? AT_ONCE : clock.monotonicMs() + intervalMs;
        probe.accept(partition, next -> post(() -> found(next)));
    }

    private void lost(long retryAtMs) {
        exists = false;
        endOffset = 0;
        lookupDueMs = retryAtMs;
    }

    private void endRefreshes() {
        if (!refreshes.isEmpty()) {
            refreshes.forEach(refresh -> refresh.complete(true));
            refreshes.clear();
            listener.onRefreshed();
        }
    }

    private void read() {
        LogReader open = reader;
        if (open == null) {
            long startOffset = Iterables.getOnlyElement(
                    topic.log().topics().startOffsets(Set.of(partition)).values());
            open = topic.log().openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE));
            reader = open;
            open.assign(Set.of(partition));
            open.seek(partition, Math.max(image.offset(), startOffset));
        }
        List<LogRecord> records = open.poll(POLL).stream()
                .flatMap(fetched -> fetched.records().stream())
                .toList();
        long position = open.position(partition);
        if (position > image.offset()) {
            DeploymentImage next = image.with(records, position);
            listener.onImage(image, next);
            image = next;
        }
    }

    private void closeReader() {
        LogReader open = reader;
        reader = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void reset(RuntimeException cause) {
        closeReader();
    }
}
