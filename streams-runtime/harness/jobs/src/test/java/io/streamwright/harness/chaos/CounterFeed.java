package io.streamwright.harness.chaos;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Writes 1,000 records/s to the input of the {@link Counters}, on a thread of its own. */
final class CounterFeed implements AutoCloseable {
    private static final long PERIOD_MS = 250;
    private static final int RECORDS_PER_PERIOD = 250;
    private static final int ROWS = 5_000;

    private final SplittableRandom random = new SplittableRandom(0);
    private final Multiset<String> sent = ConcurrentHashMultiset.create();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> writing;

    /** Starts to pass batches of records, by key, to a writer. */
    CounterFeed(Consumer<Map<String, String>> writer) {
        writing = thread.scheduleAtFixedRate(() -> writer.accept(nextBatch()), 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private Map<String, String> nextBatch() {
        Map<String, String> batch = new HashMap<>();
        while (batch.size() < RECORDS_PER_PERIOD) {
            batch.put(Integer.toString(random.nextInt()), "row-" + random.nextInt(ROWS));
        }
        sent.addAll(batch.values());
        return batch;
    }

    int records() {
        return sent.size();
    }

    /** Stops, and returns the rows that all its records lead to. */
    Map<String, String> finish() {
        close();
        return Maps.toMap(
                Sets.filter(sent.elementSet(), row -> sent.count(row) % Counters.MODULUS != 0),
                row -> Integer.toString(sent.count(row) % Counters.MODULUS));
    }

    @Override
    public void close() {
        thread.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(thread);
        if (!writing.isCancelled()) {
            Futures.getUnchecked(writing);
        }
    }
}
