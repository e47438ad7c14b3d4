package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LockException;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.state.StateStoreProvider;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.store.TaskStore;
import io.streamwright.store.TaskStores;
import io.streamwright.store.TaskStoresOptions;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stores of user-defined builders count each record once. */
final class CustomStoresTest {

    @TempDir
    private Path directory;

    private int commits;
    private String wrappedName = "counts";

    enum Kind {
        HEAP,
        FILES,
        WRAPPER,
        WRITE_BACK
    }

    @ParameterizedTest
    @EnumSource
    void abortAndCrash_leaveOnlyCommittedWrites(Kind kind) {
        try (var driver = new TopologyTestDriver(topology(kind, true), settings())) {
            pipe(driver, "a", "a");
            driver.commitByHand();
            pipe(driver, "a", "b");
            driver.abort();
            driver.commit();
            pipe(driver, "a", "c");
            driver.crash();
            driver.restart();
            driver.commit();

            assertThat(output(driver)).containsExactly("a1", "a2", "a3", "b1", "a4", "c1");
            assertThat(((Counter) driver.getStateStore("counts")).count("a")).isEqualTo(4);
            assertThat(commits).isEqualTo(4);
        }
    }

    @ParameterizedTest
    @EnumSource
    void commitWithoutAResponse_countsOnce(Kind kind) {
        try (var driver = new TopologyTestDriver(topology(kind, true), settings())) {
            pipe(driver, "a");
            driver.faults().at(LogCall.COMMIT).afterItTookEffect().fail(() -> new TimeoutException("no response"));
            pipe(driver, "a", "a");

            assertThat(output(driver)).containsExactly("a1", "a2", "a3");
        }
    }

    @Test
    void filesOfAStoreWithoutAChangelog_surviveARestart() {
        try (var driver = new TopologyTestDriver(topology(Kind.FILES, false), settings())) {
            pipe(driver, "a");
            driver.crash();
            driver.restart();
            pipe(driver, "a");

            assertThat(output(driver)).containsExactly("a1", "a2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void globalStore_isRebuiltFromItsTopic(Kind kind) {
        var builder = new StreamsBuilder();
        builder.addGlobalStore(
                new Builder(kind, false),
                "in",
                Consumed.with(Serdes.String(), Serdes.String()),
                () -> new ContextualProcessor<>() {

                    @Override
                    public void process(Record<String, String> record) {
                        context().<Counter>getStateStore("counts").increment(record.value());
                    }
                });
        try (var driver = new TopologyTestDriver(builder.build(), settings())) {
            pipe(driver, "a");
            driver.crash();
            driver.restart();
            pipe(driver, "a");

            assertThat(((Counter) driver.getStateStore("counts")).count("a")).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void runningApplication_servesQueriesOfACustomType(Kind kind) throws InterruptedException {
        Properties settings = settings();
        String address = "memory:custom-stores-" + kind;
        settings.put("bootstrap.servers", address);
        QueryableStoreType<Counter> type = new QueryableStoreType<>() {

            @Override
            public boolean accepts(StateStore store) {
                return store instanceof Counter;
            }

            @Override
            public Counter create(StateStoreProvider provider, String name) {
                return provider.stores(name, this).get(0);
            }
        };
        try (EngineLog log = LogProviders.open(address, Map.of());
                var app = new StreamsApp(topology(kind, true), settings)) {
            log.topics().create(new TopicSpec("in", 1, Map.of()));
            try (var writer = TopicWriter.open(address, "in", new StringSerializer(), new StringSerializer())) {
                writer.write("a", "a");
                writer.write("a", "a");
            }
            app.start();

            assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
            assertThat(app.store(StoreQueryParameters.fromNameAndType("counts", type))
                            .count("a"))
                    .isEqualTo(2);
        }
    }

    @Test
    void wrappedStoreOfAnotherName_isRejected() {
        wrappedName = "inner";

        assertThatThrownBy(() -> new TopologyTestDriver(topology(Kind.WRAPPER, true), settings()))
                .hasStackTraceContaining("store counts wraps [inner]");
    }

    @Test
    void secondOwnerOfATask_cannotClearItsStore() {
        var options = new TaskStoresOptions(
                new TaskId(0, 0),
                directory,
                List.of(new TaskStore(
                        new Builder(Kind.FILES, true), Optional.of(new TopicPartition("changelog", 0)), true)),
                () -> 0,
                new MockProcessorContext<>().getStateStoreContext(),
                0);
        try (TaskStores active = TaskStores.open(options)) {
            var counter = (Counter) active.store("counts");
            counter.increment("a");

            assertThatThrownBy(() -> TaskStores.open(options)).isInstanceOf(LockException.class);
            assertThat(counter.count("a")).isEqualTo(1);
        }
    }

    private Topology topology(Kind kind, boolean logged) {
        var builder = new StreamsBuilder().addStateStore(new Builder(kind, logged));
        builder.<String, String>stream("in")
                .process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            private Counter counter;

                            @Override
                            public void init(ProcessorContext<String, String> context) {
                                super.init(context);
                                counter = context.getStateStore("counts");
                            }

                            @Override
                            public void process(Record<String, String> record) {
                                counter.increment(record.value());
                                context().forward(record.withValue(record.value() + counter.count(record.value())));
                            }
                        },
                        "counts")
                .to("out");
        return builder.build();
    }

    private Properties settings() {
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("state.dir", directory.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return settings;
    }

    private static void pipe(TopologyTestDriver driver, String... values) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeValueList(List.of(values));
    }

    private static List<String> output(TopologyTestDriver driver) {
        return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                .readValuesToList();
    }

    private abstract class Counter implements StateStore {
        StateStoreContext context;

        abstract int count(String key);

        abstract void set(String key, int count);

        void increment(String key) {
            set(key, count(key) + 1);
            context.logChange(key.getBytes(UTF_8), new byte[] {(byte) count(key)});
        }

        @Override
        public void init(StateStoreContext context, StateStore root) {
            this.context = context;
            context.register(root, (key, value) -> set(new String(key, UTF_8), value[0]));
        }

        @Override
        public void commit(Map<TopicPartition, Long> offsets) {
            commits++;
        }

        @Override
        public String name() {
            return "counts";
        }

        @Override
        public void close() {
            context = null;
        }

        @Override
        public boolean persistent() {
            return !(this instanceof OnHeap);
        }

        @Override
        public boolean isOpen() {
            return context != null;
        }
    }

    private class OnHeap extends Counter {
        private final Map<String, Integer> counts = new ConcurrentHashMap<>();

        @Override
        int count(String key) {
            return counts.getOrDefault(key, 0);
        }

        @Override
        void set(String key, int count) {
            counts.put(key, count);
        }
    }

    private final class WriteBack extends OnHeap {
        private final Set<String> dirty = new HashSet<>();

        @Override
        void increment(String key) {
            set(key, count(key) + 1);
            dirty.add(key);
        }

        @Deprecated
        @Override
        public void flush() {
            dirty.forEach(key -> context.logChange(key.getBytes(UTF_8), new byte[] {(byte) count(key)}));
            dirty.clear();
        }
    }

    private final class InFiles extends Counter {
        @Override
        int count(String key) {
            return (int) new File(context.stateDir(), key).length();
        }

        @Override
        void set(String key, int count) {
            try {
                Files.write(context.stateDir().toPath().resolve(key), new byte[count]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Wrapper extends Counter {
        private final KeyValueStore<String, Integer> inner = Stores.keyValueStoreBuilder(
                        Stores.persistentKeyValueStore(wrappedName), Serdes.String(), Serdes.Integer())
                .build();

        @Override
        public void init(StateStoreContext context, StateStore root) {
            inner.init(context, root);
        }

        @Override
        int count(String key) {
            return Objects.requireNonNullElse(inner.get(key), 0);
        }

        @Override
        void set(String key, int count) {
            inner.put(key, count);
        }

        @Override
        void increment(String key) {
            set(key, count(key) + 1);
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    private final class Builder implements StoreBuilder<Counter> {
        private final Kind kind;
        private final boolean logged;

        Builder(Kind kind, boolean logged) {
            this.kind = kind;
            this.logged = logged;
        }

        @Override
        public Counter build() {
            return switch (kind) {
                case HEAP -> new OnHeap();
                case FILES -> new InFiles();
                case WRAPPER -> new Wrapper();
                case WRITE_BACK -> new WriteBack();
            };
        }

        @Override
        public Builder withCachingEnabled() {
            return this;
        }

        @Override
        public Builder withCachingDisabled() {
            return this;
        }

        @Override
        public Builder withLoggingEnabled(Map<String, String> config) {
            return this;
        }

        @Override
        public Builder withLoggingDisabled() {
            return this;
        }

        @Override
        public Map<String, String> logConfig() {
            return Map.of();
        }

        @Override
        public boolean loggingEnabled() {
            return logged;
        }

        @Override
        public String name() {
            return "counts";
        }
    }
}
