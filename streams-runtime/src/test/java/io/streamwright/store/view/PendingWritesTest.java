package io.streamwright.store.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.loop.ManualClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class PendingWritesTest {
    private final ManualClock clock = new ManualClock();
    private final AtomicInteger requests = new AtomicInteger();
    private final PendingWrites writes = new PendingWrites(clock, requests::incrementAndGet);

    @BeforeEach
    void write() {
        writes.written("rows", key(0));
    }

    @Test
    void otherKeys_areRarelyPending() {
        assertThat(IntStream.range(0, 200).filter(i -> writes.lastWriter("rows", key(i)) > writes.lastDecided()))
                .contains(0)
                .hasSizeLessThan(10);
    }

    @Test
    void earlierTransactionCommits_laterWriteStaysPending() {
        writes.sealed();
        writes.written("rows", key(0));
        writes.committed();

        assertThat(writes.lastWriter("rows", key(0))).isGreaterThan(writes.lastDecided());
    }

    @Test
    void taskRollsBack_queryContinues() throws Exception {
        CompletableFuture<Boolean> query = query();
        await().until(() -> requests.get() == 1);

        writes.discarded();

        assertThat(query.get()).isTrue();
    }

    @Test
    void commitTakesTooLong_laterQueriesDoNotWait() throws Exception {
        CompletableFuture<Boolean> query = query();
        await().until(() -> requests.get() == 1);

        clock.setMs(3_000);
        writes.committed(); // wakes the query, but decides nothing

        assertThat(query.get()).isFalse();
        assertThat(query().get()).isFalse();
    }

    @Test
    void workerQueriesItsOwnTask_doesNotWait() {
        assertThat(writes.await(writes.lastWriter("rows", null))).isFalse();
        assertThat(requests).hasValue(0);
    }

    private CompletableFuture<Boolean> query() {
        return CompletableFuture.supplyAsync(
                () -> writes.await(writes.lastWriter("rows", key(0))), work -> new Thread(work).start());
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }
}
