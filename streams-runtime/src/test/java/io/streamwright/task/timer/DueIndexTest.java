package io.streamwright.task.timer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TopologyTestDriver;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

class DueIndexTest {
    private static final byte PREFIX = 1;

    private final List<Long> scansFromMs = new ArrayList<>();

    @Test
    void manyTimersHaveFired_indexIsReopened_scanStartsBehindTheirTombstones() {
        var builder = new StreamsBuilder();
        builder.addStateStore(Stores.keyValueStoreBuilder(
                Stores.inMemoryKeyValueStore("timers"), Serdes.Bytes(), Serdes.ByteArray()));
        builder.stream("in", Consumed.with(Serdes.Bytes(), Serdes.Bytes()))
                .process(
                        () -> new Processor<Bytes, Bytes, Void, Void>() {
                            @Override
                            public void process(Record<Bytes, Bytes> record) {}
                        },
                        "timers");
        try (var driver = new TopologyTestDriver(builder.build())) {
            KeyValueStore<Bytes, byte[]> store = notingScans(driver.getKeyValueStore("timers"));
            var index = new DueIndex(store, PREFIX);
            for (long dueMs = 0; dueMs <= 5_000; dueMs++) {
                index.add(index.key(dueMs, new byte[0]), new byte[1]);
            }
            while (index.firstDueMs() < 5_000) {
                index.remove(index.first());
            }
            index.beforeCommit();
            assertThat(scansFromMs).hasSizeGreaterThan(1).isSorted().doesNotHaveDuplicates();
            scansFromMs.clear();

            assertThat(new DueIndex(store, PREFIX).firstDueMs()).isEqualTo(5_000);
            assertThat(scansFromMs).containsExactly(5_000L);

            index.add(index.key(7, new byte[0]), new byte[1]);
            assertThat(new DueIndex(store, PREFIX).firstDueMs()).isEqualTo(7);
        }
    }

    @SuppressWarnings("unchecked") // a proxy has no type arguments
    private KeyValueStore<Bytes, byte[]> notingScans(KeyValueStore<Bytes, byte[]> store) {
        return Reflection.newProxy(KeyValueStore.class, (proxy, method, arguments) -> {
            if (method.getName().equals("range")) {
                scansFromMs.add(DueIndex.dueMs((Bytes) arguments[0]));
            }
            return method.invoke(store, arguments);
        });
    }
}
