package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A query can outlive the commit in flight whose writes it reads. */
final class QueriedCommitTest {
    private static final String STORE = "store";
    private static final int ROWS = 1_000;

    @TempDir
    private Path directory;

    @Test
    @SuppressWarnings("unchecked") // the test has built the store
    void laterTransactionsNeedMemory_anOpenIteratorKeepsItsRows() {
        try (TaskStores stores = new TaskSetup(directory)
                .logged(TaskSetup.strings(StoreLocation.IN_MEMORY, STORE))
                .open()) {
            stores.view().caughtUp();
            fill(stores, "a");
            Map<TopicPartition, Long> offsets = TaskSetup.write(stores);
            stores.seal();
            stores.committing(Map.of()).decide(true);

            try (KeyValueIterator<String, String> rows = stores.view()
                    .ask(STORE, false, store -> ((KeyValueStore<String, String>) store).all())
                    .value()) {
                stores.commit(offsets);
                for (int transaction = 0; transaction < 3; transaction++) {
                    fill(stores, "b");
                    TaskSetup.commit(stores);
                }

                assertThat(Lists.newArrayList(rows)).hasSize(ROWS).allMatch(row -> row.value.matches("a+"));
            }
        }
    }

    private static void fill(TaskStores stores, String letter) {
        KeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
        for (int row = 0; row < ROWS; row++) {
            store.put("key " + row, letter.repeat(2_000));
        }
    }
}
