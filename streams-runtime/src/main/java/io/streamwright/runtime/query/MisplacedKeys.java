package io.streamwright.runtime.query;

import io.streamwright.assign.TaskSpec;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LoopThread;
import io.streamwright.store.query.KeyRead;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a key that a routed query has missed is in another partition of its store.
 *
 * <p>Most misses are of absent keys, so only a sample is searched for: the first few, and then one in a while, up to a limit. A search
 * reads one partition at a time on a thread of its own, and never delays or fails a query.
 *
 * <p>Thread-safe: one lock, which no read holds.
 */
final class MisplacedKeys {
    private static final Logger LOG = LoggerFactory.getLogger(MisplacedKeys.class);

    private static final int FIRST_SEARCHES = 8;
    private static final int MAX_SEARCHES = 32;
    private static final long PAUSE_MS = 10_000;
    private static final long READ_TIMEOUT_MS = 2_000;

    private final String store;
    private final StoreQueries stores;
    private final KeyRouter router;
    private final Clock clock;

    private long started;
    private int running;
    private long lastEndMs;
    private boolean hasWarned;

    MisplacedKeys(String store, StoreQueries stores, KeyRouter router, Clock clock) {
        this.store = store;
        this.stores = stores;
        this.router = router;
        this.clock = clock;
    }

    /** Notes that a read has found nothing in the partition that {@code partitioning} chooses. */
    void missed(KeyRead read, ToIntFunction<List<TaskSpec>> partitioning) {
        if (stores.isGlobal(store) || !tryStart()) {
            return;
        }
        try {
            List<TaskSpec> tasks = stores.tasksOf(store);
            int asked = partitioning.applyAsInt(tasks);
            // The caller may reuse its key, which may be this very array.
            var copy = new KeyRead(read.kind(), read.key().clone(), read.fromMs(), read.toMs());
            LoopThread.start(store + "-key-search", () -> search(copy, asked, tasks.size()));
        } catch (RuntimeException failure) {
            LOG.debug("cannot search store {} for a missed key", store, failure);
            ended();
        }
    }

    private synchronized boolean tryStart() {
        boolean isDue = started < FIRST_SEARCHES || (running == 0 && clock.monotonicMs() - lastEndMs >= PAUSE_MS);
        if (hasWarned || !isDue || started >= MAX_SEARCHES) {
            return false;
        }
        started++;
        running++;
        return true;
    }

    private void search(KeyRead read, int asked, int partitions) {
        try {
            IntStream.range(0, partitions)
                    .filter(partition -> partition != asked && finds(read, partition))
                    .findFirst()
                    .ifPresent(found -> warn(asked, found));
        } finally {
            ended();
        }
    }

    private boolean finds(KeyRead read, int partition) {
        var call = new RoutedCall(store, () -> router.routes(store, () -> read, 0, _ -> partition), clock);
        try {
            return !call.run(READ_TIMEOUT_MS).isEmpty();
        } catch (RuntimeException failure) {
            LOG.debug("cannot search partition {} of store {} for a missed key", partition, store, failure);
            return false;
        }
    }

    private synchronized void warn(int asked, int found) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "routed queries miss keys of store {}: a key that seemed absent from partition {} is in partition {}."
                            + " The input's producers have their own partitioner, or the store's serialized keys differ"
                            + " from the input's. Pass the rule that places them to RoutedStore.withPartitioner (logged once)",
                    store,
                    asked,
                    found);
        }
    }

    private synchronized void ended() {
        running--;
        lastEndMs = clock.monotonicMs();
    }
}
