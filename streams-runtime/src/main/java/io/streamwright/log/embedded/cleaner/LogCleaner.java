package io.streamwright.log.embedded.cleaner;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.execution.Call;
import io.streamwright.log.embedded.execution.CleanPartition;
import io.streamwright.log.embedded.execution.LogRequest;
import io.streamwright.log.embedded.execution.TopicOperations;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.read.PublishedTopic;
import io.streamwright.log.embedded.read.PublishedTopics;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies each topic's cleanup policy. A partition that fails is retried later, and holds up no other.
 *
 * <p>Compaction competes with the application for the processor, and costs less per record the longer it waits. So after
 * cleaning, the cleaner is throttled for nine times as long as that took, and compacts only what cannot wait.
 *
 * <p>One thread calls {@link #run} or {@link #step}; any thread may call {@link #stop}.
 */
public final class LogCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final long RECLAIM_INTERVAL_MS = 5_000;
    private static final long PAUSE_AFTER_FAILURE_MS = 30_000;
    private static final int THROTTLED_TIME_PER_BUSY_TIME = 9;

    private final LogStorage storage;
    private final PublishedTopics topics;
    private final Consumer<LogRequest> loop;
    private final CleanerLimits limits;
    private final Clock clock;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Map<PartitionView, Cleaners> cleaners = new HashMap<>();
    /** When cleaning a partition or maintaining the files last failed; that work is skipped until its entry expires. */
    private final Map<String, Long> failedAtMs = new HashMap<>();

    private long reclaimedAtMs;
    /** In monotonic time. */
    private long throttledUntilMs = Long.MIN_VALUE;

    /**
     * Creates a cleaner that reads batches from {@code storage} and leaves all writes to the log's event loop.
     *
     * @param loop sends a request to that event loop
     */
    public LogCleaner(
            LogStorage storage, PublishedTopics topics, Consumer<LogRequest> loop, CleanerLimits limits, Clock clock) {
        this.storage = storage;
        this.topics = topics;
        this.loop = loop;
        this.limits = limits;
        this.clock = clock;
    }

    /** Cleans periodically until {@link #stop} is called. */
    public void run() {
        for (PublishedTopic topic : topics.all()) {
            if (!topic.unconfirmed().isEmpty()) {
                LOG.warn(
                        "topic {} keeps all records, because its settings {} are not confirmed. Put them into effect with `topics confirm`,"
                                + " or remove them with `topics alter`",
                        topic.spec().name(),
                        topic.unconfirmed());
            }
        }
        while (!Uninterruptibles.awaitUninterruptibly(stopped, INTERVAL)) {
            step();
        }
    }

    /**
     * Runs compaction and retention once on each partition where they are due, then lets storage reclaim disk space.
     */
    public void step() {
        cleaners.keySet().removeIf(PartitionView::isDeleted);
        failedAtMs.values().removeIf(timeMs -> Math.abs(clock.nowMs() - timeMs) >= PAUSE_AFTER_FAILURE_MS);
        long startMs = clock.monotonicMs();
        boolean throttled = startMs < throttledUntilMs;
        for (PublishedTopic topic : topics.all()) {
            for (PartitionView view : topic.views()) {
                if (hasUndroppedBatches(view) || !topic.policy().equals(CleanupPolicy.KEEP_ALL)) {
                    attempt("partition " + view.key().topicPartition(), () -> clean(topic, view, throttled));
                }
            }
        }
        long endMs = clock.monotonicMs();
        throttledUntilMs = Math.max(throttledUntilMs, endMs + THROTTLED_TIME_PER_BUSY_TIME * (endMs - startMs));
        attempt("the files", () -> {
            if (storage.maintain(Math.abs(clock.nowMs() - reclaimedAtMs) < RECLAIM_INTERVAL_MS)) {
                reclaimedAtMs = clock.nowMs();
            }
        });
    }

    /**
     * Returns whether storage may still hold batches below the log start offset, as a crash can
     * leave them.
     */
    private static boolean hasUndroppedBatches(PartitionView view) {
        PartitionVisibility visible = view.visible();
        return visible.usage().checkpoint().droppedOffset() < visible.startOffset();
    }

    private void attempt(String part, Runnable work) {
        if (isStopped() || failedAtMs.containsKey(part)) {
            return;
        }
        try {
            work.run();
        } catch (CancellationException outdated) {
            LOG.debug("cleaning {} starts over", part, outdated);
        } catch (RuntimeException | OutOfMemoryError failure) {
            failedAtMs.put(part, clock.nowMs());
            if (!isStopped()) { // closing the log fails a running pass
                LOG.warn(
                        "cannot clean {} of the log in {}; retrying in {} ms",
                        part,
                        storage.location(),
                        PAUSE_AFTER_FAILURE_MS,
                        failure);
            }
        }
    }

    private void clean(PublishedTopic topic, PartitionView view, boolean throttled) {
        if (hasUndroppedBatches(view)) {
            CompletableFuture<@Nullable Void> reply = new CompletableFuture<>();
            loop.accept(new Call<@Nullable Void>(TopicOperations.trim(Map.of(view.key(), 0L)), reply));
            reply.join();
        }
        CleanupPolicy policy = topic.policy();
        Cleaners known = cleaners.get(view);
        if (known == null || !known.policy().equals(policy)) {
            known = new Cleaners(policy, new Retention(), policy.compaction().map(Compactor::new));
            cleaners.put(view, known);
        }
        CleaningPass pass = new CleaningPass(storage, loop, topic, view, limits, clock);
        if (!pass.checkpoint().isMeasured()
                && (policy.retentionBytes() != CleanupPolicy.UNLIMITED
                        || policy.compaction().isPresent())) {
            measure(pass);
        }
        known.compactor().ifPresent(compactor -> compactor.run(pass, throttled));
        known.retention().run(pass);
    }

    private static void measure(CleaningPass pass) {
        long bytes = 0;
        long cleanBytes = 0;
        for (RecordBatch batch : pass.batches(pass.startOffset(), pass.visible().endOffset())) {
            bytes += batch.sizeBytes();
            cleanBytes += batch.baseOffset() < pass.checkpoint().cleanOffset() ? batch.sizeBytes() : 0;
        }
        pass.apply(new CleanPartition.Advance(
                pass.checkpoint().measured(pass.visible().usage().appendedBytes() - bytes, cleanBytes)));
    }

    /** Starts no further work. A compaction in progress ends when the log closes. */
    public void stop() {
        stopped.countDown();
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }

    private record Cleaners(CleanupPolicy policy, Retention retention, Optional<Compactor> compactor) {}
}
