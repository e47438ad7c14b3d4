package io.streamwright.change.input;

import io.streamwright.log.LogClient;
import io.streamwright.loop.Clock;
import io.streamwright.task.input.OffsetGap;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of records that an input has lost before this instance read them. It never stops or delays a task.
 *
 * <p><b>Rule: compaction can have cost a task something only where the task has met an {@link OffsetGap}.</b> So tasks report their gaps,
 * and {@link RetainedInput} judges them in the background. The cleaner works from the start, so a reader's first gap stands for its later ones.
 *
 * <p>Thread-safe: one check runs at a time.
 */
public final class InputWatch {
    private static final Logger LOG = LoggerFactory.getLogger(InputWatch.class);
    private static final long MIN_PAUSE_MS = 10_000;

    /** A check can read a whole partition, so the next one for the same reader waits this many times as long. */
    private static final int PAUSE_FACTOR = 20;

    private final Supplier<LiveReaders> readers;
    private final LogClient log;
    private final Clock clock;
    private final Executor background;
    private final Set<String> ignoredTopics;
    private final Map<Reader, OffsetGap> waiting = new ConcurrentSkipListMap<>(Reader.ORDER);
    private final Map<Reader, Long> notBeforeMs = new ConcurrentHashMap<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();

    // Guarded by isChecking.
    private final Set<String> reported = new HashSet<>();

    /** Takes a supplier of the present readers, since a pattern can match further topics. */
    public InputWatch(Supplier<LiveReaders> readers, LogClient log, Clock clock, Executor background) {
        this.readers = readers;
        this.log = log;
        this.clock = clock;
        this.background = background;
        this.ignoredTopics = readers.get().inputsWithoutState();
    }

    /** Takes a gap from a task, without blocking. */
    public void found(OffsetGap gap) {
        if (!ignoredTopics.contains(gap.partition().topic())
                && waiting.putIfAbsent(new Reader(gap.partition(), gap.load().isPresent()), gap) == null) {
            poll();
        }
    }

    /** Starts to check the gaps that are due, if there are any. Call it periodically. */
    public void poll() {
        if (waiting.keySet().stream().anyMatch(this::isDue) && isChecking.compareAndSet(false, true)) {
            try {
                background.execute(this::checkDue);
            } catch (RejectedExecutionException closed) {
                LOG.debug("the instance has closed before its last gaps were checked", closed);
            }
        }
    }

    private boolean isDue(Reader reader) {
        return clock.monotonicMs() >= notBeforeMs.getOrDefault(reader, Long.MIN_VALUE);
    }

    private void checkDue() {
        long startMs = clock.monotonicMs();

        List<Reader> due = waiting.keySet().stream().filter(this::isDue).toList();
        try {
            LiveReaders present = readers.get();
            due.forEach(reader -> check(reader, present));
        } finally {
            long endMs = clock.monotonicMs();
            long pauseMs = Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (endMs - startMs));
            due.forEach(reader -> notBeforeMs.put(reader, endMs + pauseMs));
            isChecking.set(false);
        }
        poll();
    }

    private void check(Reader reader, LiveReaders present) {
        OffsetGap gap = Objects.requireNonNull(waiting.remove(reader));
        try {
            present.lossesAt(gap, log).forEach(loss -> warn(loss, reader));
        } catch (KafkaException | IllegalStateException failure) { // also that of a log which is closed meanwhile
            LOG.debug("{} is checked for lost records later", gap.partition(), failure);
            waiting.put(reader, gap);
        }
    }

    private void warn(InputLoss loss, Reader reader) {
        if (reported.add(loss.describe())) {
            LOG.warn(
                    "{}. {}. Keep the topic's min.compaction.lag.ms and delete.retention.ms above the longest time that the"
                            + " application is stopped or behind (logged once)",
                    loss.describe(),
                    reader.isLoading
                            ? "Once the application has caught up, rename the stores that derive from the table to rebuild them"
                            : "Compare the results with the input's source, and write any missing records or tombstones again");
        }
    }

    /** The processing of a partition, or the loading of a store from it. */
    private record Reader(TopicPartition partition, boolean isLoading) {
        static final Comparator<Reader> ORDER = Comparator.<Reader, String>comparing(reader -> reader.partition.topic())
                .thenComparingInt(reader -> reader.partition.partition())
                .thenComparing(Reader::isLoading);
    }
}
