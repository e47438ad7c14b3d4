package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.spec.StoreLocation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stores that user code creates outside a task. */
final class StandaloneStoresTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(StoreLocation.class)
    void builtStore_worksFromInitToClose(StoreLocation location) {
        KeyValueStore<String, String> store =
                TaskSetup.strings(location, "alone").build();
        assertThat(store.isOpen()).isFalse();
        assertThatThrownBy(() -> store.get("a"))
                .isInstanceOf(InvalidStateStoreException.class)
                .hasMessageContaining("init was not called");
        // when
        store.init(TestContext.in(directory), store);
        store.put("a", "1");
        store.commit(Map.of());
        store.put("b", "2");
        // then
        assertThat(store.get("a")).isEqualTo("1");
        assertThat(store.get("b")).isEqualTo("2");
        assertThat(store.persistent()).isEqualTo(location == StoreLocation.PERSISTENT);
        store.close();
        assertThat(store.isOpen()).isFalse();
    }

    @Test
    void threadsShareAStore_noWriteIsLost() throws Exception {
        KeyValueStore<String, String> store =
                TaskSetup.strings(StoreLocation.IN_MEMORY, "alone").build();
        store.init(TestContext.in(directory), store);
        var next = new AtomicInteger();
        Callable<Boolean> writer = () -> {
            for (int i = 0; i < 20_000; i++) {
                store.put("key-" + next.incrementAndGet(), "value");
            }
            return true;
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(8, writer), 2, TimeUnit.MINUTES)) {
                done.get();
            }

            assertThat(IntStream.rangeClosed(1, next.get())
                            .filter(i -> store.get("key-" + i) == null)
                            .count())
                    .isZero();
        } finally {
            threads.shutdownNow();
            store.close();
        }
    }

    @Test
    void persistentStore_hasItsContentAgain() {
        for (String expected : new String[] {null, "1"}) {
            TimestampedKeyValueStore<String, String> store =
                    TaskSetup.timestamped(StoreLocation.PERSISTENT, "alone").build();
            store.init(TestContext.in(directory), store);
            assertThat(ValueAndTimestamp.getValueOrNull(store.get("a"))).isEqualTo(expected);
            store.put("a", ValueAndTimestamp.make("1", 5));
            store.close();
        }
    }

    @ParameterizedTest
    @EnumSource(StoreLocation.class)
    void bytesStore_ofABuiltInSupplier_works(StoreLocation location) {
        KeyValueStore<Bytes, byte[]> store =
                TaskSetup.supplier(location, "bytes").get();
        store.init(TestContext.in(directory), store);
        Bytes key = Bytes.wrap("k".getBytes(StandardCharsets.UTF_8));
        store.put(key, new byte[] {1});
        assertThat(store.get(key)).containsExactly(1);
        store.close();
    }
}
