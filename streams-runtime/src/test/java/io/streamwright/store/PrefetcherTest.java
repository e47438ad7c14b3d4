package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.store.committed.CommittedStore;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** A store is prefetched only if most records read it by their own key. */
final class PrefetcherTest {
    private static final List<byte[]> FIRST = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    private static final List<byte[]> SECOND = List.of(new byte[] {4});

    private final List<byte[]> prefetched = new ArrayList<>();
    private final Prefetcher prefetcher =
            new Prefetcher(Reflection.newProxy(CommittedStore.class, (proxy, method, arguments) -> {
                if (method.getName().equals("prefetch")) {
                    ((List<?>) arguments[0]).forEach(key -> prefetched.add((byte[]) key));
                }
                return true;
            }));

    @Test
    void storeReadByRecordKeys_isPrefetched() {
        assertThat(afterReading(1, 2, 3)).isEqualTo(SECOND);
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
        prefetcher.offer(FIRST);
        for (int key : keys) {
            prefetcher.read(Bytes.wrap(new byte[] {(byte) key}));
        }
        prefetcher.offer(SECOND);
        return prefetched;
    }
}
