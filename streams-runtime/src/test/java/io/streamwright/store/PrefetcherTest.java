package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.loop.Owner;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** A store is prefetched only if most records read it by their own key. */
final class PrefetcherTest {
    private static final List<byte[]> FIRST = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    private static final List<byte[]> SECOND = List.of(new byte[] {4}, new byte[] {5});

    private final List<byte[]> prefetched = new ArrayList<>();
    private final TransactionalStore store = new TransactionalStore(
            "store",
            new Owner("store"),
            Reflection.newProxy(CommittedStore.class, (proxy, method, arguments) -> {
                if (method.getName().equals("prefetch")) {
                    ((List<?>) arguments[0]).forEach(key -> prefetched.add((byte[]) key));
                }
                return method.getReturnType() == boolean.class ? true : null;
            }),
            () -> 0,
            TaskSetup.noSpills(),
            Map::of);

    @Test
    void storeReadByRecordKeys_isPrefetched() {
        assertThat(afterReading(1, 2, 3)).isEqualTo(SECOND);
    }

    @Test
    void keyThatTheTransactionWrote_isNotLoadedFromCommittedState() {
        store.put(Bytes.wrap(new byte[] {4}), new byte[1]);

        assertThat(afterReading(1, 2, 3)).containsExactly(new byte[] {5});
    }

    @Test
    void storeBehindAKeyChange_isNotPrefetched() {
        assertThat(afterReading(7, 8, 9)).isEmpty();
    }

    @Test
    void storeBehindASelectiveFilter_isNotPrefetched() {
        assertThat(afterReading(1)).isEmpty();
    }

    private List<byte[]> afterReading(int... keys) {
        store.prefetch(FIRST, KeyBytes.hashes(FIRST));
        for (int key : keys) {
            store.get(Bytes.wrap(new byte[] {(byte) key}));
        }
        store.prefetch(SECOND, KeyBytes.hashes(SECOND));
        return prefetched;
    }
}
