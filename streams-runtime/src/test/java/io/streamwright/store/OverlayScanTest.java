package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import com.google.common.reflect.Reflection;
import io.streamwright.loop.Owner;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** A scan visits only the uncommitted writes that can change its result. */
final class OverlayScanTest {
    private static final byte[] VALUE = {1};
    private static final Bytes COMMITTED = key(0);

    private final TransactionalStore store = new TransactionalStore(
            "store",
            new Owner("store"),
            Reflection.newProxy(CommittedStore.class, (proxy, method, arguments) -> {
                if (method.getName().equals("get")) {
                    return COMMITTED.equals(arguments[0]) ? VALUE : null;
                }
                return method.getReturnType() == boolean.class ? false : null;
            }),
            () -> 0,
            TaskSetup.noSpills(),
            Map::of);

    @Test
    void rowMovesToANewKeyWithEachRecord_scanVisitsOnlyItsLastKey() {
        store.put(key(1), VALUE);
        for (int number = 1; number < 1_000; number++) {
            assertThat(visited()).containsExactly(key(number));
            store.put(key(number), null);
            store.put(key(number + 1), VALUE);
        }
    }

    @Test
    void deletedKeyIsWrittenAgain_scanVisitsIt() {
        writeScanAndDelete(key(1));
        store.put(key(1), VALUE);

        assertThat(visited()).containsExactly(key(1));
    }

    @Test
    void committedKeyIsWrittenAndDeleted_scanVisitsTheDeletion() {
        writeScanAndDelete(COMMITTED);

        assertThat(visited()).containsExactly(COMMITTED);
    }

    @Test
    void keyOfTheCommittingTransactionIsWrittenAndDeleted_scanVisitsTheDeletion() {
        store.put(key(1), VALUE);
        store.seal();
        writeScanAndDelete(key(1));

        assertThat(visited()).containsExactly(key(1));
    }

    private void writeScanAndDelete(Bytes key) {
        store.put(key, VALUE);
        assertThat(visited()).containsExactly(key);
        store.put(key, null);
    }

    private List<Bytes> visited() {
        return store.open().slice(KeyRange.ALL, null, true).stream()
                .map(PackedWrites.Change::key)
                .toList();
    }

    private static Bytes key(int number) {
        return Bytes.wrap(Ints.toByteArray(number));
    }
}
