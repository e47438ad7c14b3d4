package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.TaskCorruptedException;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user-supplied key-value store finds what an earlier run has left. */
final class SuppliedStoreOpeningTest {
    private final List<String> calls = new ArrayList<>();
    private final List<KeyValue<Bytes, byte[]>> leftovers = new ArrayList<>();
    private final MapStores stores = new MapStores("own", true, calls::add, this::listLeftovers);
    private Path damagedFile;

    @TempDir
    Path directory;

    @Test
    void filesAreCorrupted_isClosed_andRestoredWithoutThem() throws Exception {
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            for (String value : List.of("1", "2", "3")) {
                harness.write("in", "a", value);
                run(harness);
                Files.createFile(damagedFile);
            }

            assertThat(harness.read("out")).containsExactly("a=1@0", "a=12@0", "a=123@0");
            assertThat(Collections.frequency(calls, "close"))
                    .isEqualTo(Collections.frequency(calls, "init"))
                    .isEqualTo(5);
        }
    }

    /** A store may take a null value for a row. */
    @Test
    void entriesAreLeft_areRemovedByDelete() throws Exception {
        leftovers.add(KeyValue.pair(Bytes.wrap(new byte[1]), new byte[9]));
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            run(harness);

            assertThat(calls).containsOnlyOnce("delete").doesNotContain("put");
        }
    }

    private void run(AppHarness harness) throws Exception {
        KeyValueBytesStoreSupplier supplier = Reflection.newProxy(
                KeyValueBytesStoreSupplier.class,
                (proxy, method, arguments) -> method.getName().equals("get")
                        ? checkingItsFiles(stores.get())
                        : method.invoke(stores, arguments));
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .reduce(String::concat, Materialized.as(supplier))
                .toStream()
                .to("out");
        harness.runToEnd(builder.build());
    }

    private Object checkingItsFiles(KeyValueStore<Bytes, byte[]> store) {
        return Reflection.newProxy(KeyValueStore.class, (proxy, method, arguments) -> {
            Object result = method.invoke(store, arguments);
            if (method.getName().equals("init")) {
                var context = (StateStoreContext) arguments[0];
                damagedFile = context.stateDir().toPath().resolve("damaged");
                if (Files.exists(damagedFile)) {
                    throw new TaskCorruptedException(Set.of(context.taskId()));
                }
            }
            return result;
        });
    }

    private Object listLeftovers() {
        Iterator<?> rest = List.copyOf(leftovers).iterator();
        leftovers.clear();
        return Reflection.newProxy(
                KeyValueIterator.class,
                (proxy, method, arguments) -> method.getName().equals("close") ? null : method.invoke(rest, arguments));
    }
}
