package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.InMemoryStorage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** Two tasks share the memory for state, and the user's store of one blocks. */
final class BlockedStoreTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int BUDGET_BYTES = 4 << 20;
    private static final int VALUE_BYTES = 10_000;
    private static final Bytes BLOCKING = key(-1);

    private final StateMemory memory = new StateMemory();
    private final CountDownLatch isBlocked = new CountDownLatch(1);
    private final CountDownLatch goesOn = new CountDownLatch(1);

    @Test
    void largestCacheIsOfAStoreThatBlocks_otherTaskEvictsItsOwn() {
        try (TieredStorage first = open(0);
                TieredStorage second = open(1)) {
            CommittedStore blocking = first.store("rows");
            CommittedStore other = second.store("rows");
            read(blocking, BUDGET_BYTES * 2 / 3);
            CompletableFuture<?> blocked = onNewThread(() -> blocking.get(BLOCKING));
            try {
                assertThat(Uninterruptibles.awaitUninterruptibly(isBlocked, LONG))
                        .isTrue();

                assertThat(onNewThread(() -> read(other, 2 * BUDGET_BYTES))).succeedsWithin(LONG);
                assertThat(memory.usedBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
            } finally {
                goesOn.countDown();
                assertThat(blocked).succeedsWithin(LONG);
            }
        }
    }

    @Test
    void lookUpWaitsForTheDisk_aMissOfAnotherThreadDoesNot() {
        try (TieredStorage storage = open(0)) {
            CommittedStore store = storage.store("rows");
            CompletableFuture<?> blocked = onNewThread(() -> store.get(BLOCKING));
            try {
                assertThat(Uninterruptibles.awaitUninterruptibly(isBlocked, LONG))
                        .isTrue();

                assertThat(onNewThread(() -> store.get(key(1)))).succeedsWithin(LONG);
                assertThat(store.cacheMisses()).isOne();
            } finally {
                goesOn.countDown();
                assertThat(blocked).succeedsWithin(LONG);
            }
        }
    }

    private static void read(CommittedStore store, int bytes) {
        IntStream.range(0, bytes / VALUE_BYTES).forEach(number -> store.get(key(number)));
    }

    private static Bytes key(int number) {
        return Bytes.wrap(Ints.toByteArray(number));
    }

    private static CompletableFuture<?> onNewThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    private TieredStorage open(int partition) {
        CommittedStorage supplied =
                Proxies.mapping(CommittedStorage.class, new InMemoryStorage(), "store", this::ofTheUser);
        return new TieredStorage(
                new TaskId(0, partition), supplied, memory, BUDGET_BYTES, FlushLimits.DEFAULT, Clock.system());
    }

    /** Has a value for each key, and no snapshots. */
    private CommittedStore ofTheUser(CommittedStore empty) {
        return Proxies.around(CommittedStore.class, empty, (method, arguments, call) -> switch (method) {
            case "hasSnapshotIterators" -> false;
            case "get" -> {
                if (arguments[0].equals(BLOCKING)) {
                    isBlocked.countDown();
                    Uninterruptibles.awaitUninterruptibly(goesOn);
                }
                yield new byte[VALUE_BYTES];
            }
            default -> call.get();
        });
    }
}
