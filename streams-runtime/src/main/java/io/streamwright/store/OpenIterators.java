package io.streamwright.store;

import com.google.common.collect.Lists;
import io.streamwright.loop.Clock;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.SampledTimer;
import io.streamwright.processor.TaskId;
import io.streamwright.store.view.IteratorCallSite;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the iterators that processors have open on a store, to report leaks.
 *
 * <p>Finding a call site costs as much as a store lookup, so call sites are recorded only once a leak is likely:
 * several iterators are open at once, or one stays open between records. A processor that leaks one will leak more.
 *
 * <p>Confined to the task's thread, except that any thread may close an iterator. No iterator is called under the monitor.
 */
final class OpenIterators {
    private static final Logger LOG = LoggerFactory.getLogger(OpenIterators.class);

    /**
     * The number of open iterators beyond which the call sites of further ones are recorded. Chained operators may hold
     * this many without leaking any.
     */
    private static final int NOTED_FROM = 4;

    private static final int FIRST_WARNING = 100;
    private static final int NEXT_WARNING_TIMES = 10;
    private static final String NOT_NOTED = "";

    private final String store;
    private final List<MergedIterator> open = new ArrayList<>();
    /** The call site of each open iterator. */
    private final List<String> openedAt = new ArrayList<>();

    private final SampledTimer durations = new SampledTimer();

    private long oldestOpenedMs = Long.MAX_VALUE;
    private long opened;

    // Volatile: changed under the monitor, and read without it after each record.
    private volatile int count;

    private boolean anyLeaked;
    private long warnsFrom = FIRST_WARNING;

    OpenIterators(String store) {
        this.store = store;
    }

    synchronized void add(MergedIterator iterator) {
        boolean noted = anyLeaked || openedAt.size() >= NOTED_FROM;
        iterator.timerStart = durations.start();
        opened++;
        open.add(iterator);
        count = open.size();
        openedAt.add(noted ? IteratorCallSite.find() : NOT_NOTED);
    }

    synchronized void remove(MergedIterator iterator) {
        durations.stop(iterator.timerStart);
        int index = open.lastIndexOf(iterator);
        open.remove(index);
        count = open.size();
        openedAt.remove(index);
    }

    void forEach(Consumer<MergedIterator> action) {
        all().forEach(action);
    }

    /** Makes the iterators copy their uncommitted values. Each does so once, so this stops at the newest one that has. */
    void copyChanges() {
        if (count > 0) {
            withoutCopies().forEach(MergedIterator::copyChanges);
        }
    }

    private synchronized List<MergedIterator> withoutCopies() {
        return Lists.reverse(open).stream()
                .takeWhile(iterator -> !iterator.hasCopiedChanges)
                .toList();
    }

    private synchronized List<MergedIterator> all() {
        return List.copyOf(open);
    }

    /** Returns how many were ever opened. */
    long opened() {
        return opened;
    }

    int count() {
        return count;
    }

    void publishMetrics(MetricGroup state) {
        state.sampleWith(durations);
        state.avgAndMax("iterator-duration", "time in ns for which a processor's iterator is open", durations.nanos());
        state.everySecond(this::noteAges);
    }

    /** Dates the iterators that stay open between records, which saves reading the clock for all others. */
    private synchronized void noteAges() {
        long nowMs = Clock.system().nowMs();
        open.forEach(iterator -> iterator.firstSeenMs = Math.min(iterator.firstSeenMs, nowMs));
        oldestOpenedMs = open.isEmpty() ? Long.MAX_VALUE : open.getFirst().firstSeenMs;
    }

    /** Returns about when the oldest open iterator was opened; {@link Long#MAX_VALUE} if there is none. */
    long oldestOpenedMs() {
        return oldestOpenedMs;
    }

    /** Notes that iterators are open while no record is being processed, and warns if there are many. */
    synchronized void leaked(TaskId task) {
        anyLeaked = true;
        if (openedAt.size() >= warnsFrom) {
            warnsFrom = (long) openedAt.size() * NEXT_WARNING_TIMES;
            LOG.warn(
                    "task={} store={} openIterators={}: a processor does not close them, and each holds memory outside of the heap; "
                            + "close each iterator, best with try-with-resources. They were opened at {}",
                    task,
                    store,
                    openedAt.size(),
                    places());
        }
    }

    /** Closes leaked iterators and logs a warning. */
    void close(TaskId task) {
        if (count == 0) {
            return;
        }
        LOG.warn(
                "task={} store={} forgottenIterators={} were open when the task closed and are released now; close each "
                        + "iterator, best with try-with-resources, as it holds memory outside of the heap. They were opened at {}",
                task,
                store,
                count,
                places());
        forEach(MergedIterator::close);
    }

    /** Returns the recorded call sites of the open iterators. */
    synchronized Set<String> places() {
        Set<String> places = new TreeSet<>(openedAt);
        places.remove(NOT_NOTED);
        return places;
    }
}
