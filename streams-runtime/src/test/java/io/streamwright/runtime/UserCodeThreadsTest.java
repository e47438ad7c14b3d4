package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.TopologyConfig;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.WrappedFixedKeyProcessorSupplier;
import io.streamwright.processor.api.WrappedProcessorSupplier;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.testing.KafkaNames;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.Options;

/** Holds the table "Threads" of the manual's page on processors, on Kafka Streams and here: instances, their threads, and what callbacks may call. */
@Tag("broker")
@KafkaNames.BothLibraries
final class UserCodeThreadsTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int TASKS = 4;
    private static final int THREADS = 2;

    /** Configured classes have no other way to the test. */
    private static final ConcurrentLinkedQueue<Call> CALLS = new ConcurrentLinkedQueue<>();

    private final String id = "threads-" + UUID.randomUUID();
    private final String in = id + "-in";
    private final String out = id + "-out";

    static Stream<String> broker() {
        return Stream.of(KafkaBroker.shared().address());
    }

    @ParameterizedTest
    @MethodSource("broker")
    void instances_belongToATaskAThreadOrTheApplication(String broker, @TempDir Path directory) throws Exception {
        CALLS.clear();
        Properties settings = prepare(broker, directory, TASKS, "good", "unreadable", "failing", "unwritable", "last");
        settings.put("num.stream.threads", THREADS);
        settings.put("default.timestamp.extractor", Extractor.class);
        settings.put("default.value.serde", Values.class);
        settings.put("deserialization.exception.handler", Unreadable.class);
        settings.put("processing.exception.handler", Failing.class);
        settings.put("production.exception.handler", Unwritable.class);
        settings.put("producer.partitioner.class", ByValue.class);
        settings.put("rocksdb.config.setter", Setter.class);
        settings.put("processor.wrapper.class", Wrapper.class);
        var builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
        var values = builder.<String, String>stream(in).processValues(Steps::new);
        values.to(out);
        values.to(out, Produced.with(Serdes.String(), Serdes.String(), new Given()));
        builder.table(out, Consumed.with(Serdes.String(), Serdes.String()), Materialized.as("rows"));

        try (var app = new StreamsApp(builder.build(), settings)) {
            app.start();
            await().atMost(LONG)
                    .until(() -> app.state() == StreamsApp.State.RUNNING
                            && calls("last").count() >= TASKS);
        }

        for (String kind : List.of("extractor", "serde", "deserialization", "processing", "production", "processor")) {
            assertThat(byInstance(kind, Call::task))
                    .as(kind)
                    .hasSizeGreaterThanOrEqualTo(TASKS)
                    .allMatch(tasks -> tasks.size() == 1);
            assertThat(byInstance(kind, Call::thread)).as(kind).allMatch(threads -> threads.size() == 1);
        }
        assertThat(byInstance("partitioner", Call::thread)).hasSize(THREADS).allMatch(threads -> threads.size() == 1);
        assertThat(calls("setter").map(Call::instance))
                .hasSizeGreaterThanOrEqualTo(TASKS)
                .doesNotHaveDuplicates();
        assertThat(byInstance("given", Call::thread)).singleElement().matches(threads -> threads.size() == THREADS);
        assertThat(byInstance("wrapper", Call::thread)).containsExactly(Set.of(Thread.currentThread()));
    }

    /** As {@code System.exit} does, when a shutdown hook closes the application. */
    @ParameterizedTest
    @MethodSource("broker")
    void listenerAtErrorWaitsForAnotherThreadsClose_closeReturns(String broker, @TempDir Path directory)
            throws Exception {
        var builder = new StreamsBuilder();
        builder.stream(in).foreach((key, value) -> {
            throw new IllegalStateException("fails on purpose");
        });
        var isInListener = new CountDownLatch(1);
        var isClosed = new CountDownLatch(1);
        var app = new StreamsApp(builder.build(), prepare(broker, directory, 1, "a"));
        app.setStateListener((state, before) -> {
            if (state == StreamsApp.State.ERROR) {
                isInListener.countDown();
                Uninterruptibles.awaitUninterruptibly(isClosed);
            }
        });
        try {
            app.start();
            assertThat(Uninterruptibles.awaitUninterruptibly(isInListener, LONG))
                    .isTrue();

            assertThat(CompletableFuture.runAsync(app::close)).succeedsWithin(LONG);
        } finally {
            isClosed.countDown();
        }
    }

    @ParameterizedTest
    @MethodSource("broker")
    void closeHoldsALockThatTheLastListenerNeeds_returns(String broker, @TempDir Path directory) throws Exception {
        var lock = new Object();
        var states = new ConcurrentLinkedQueue<StreamsApp.State>();
        var app = new StreamsApp(copy(), prepare(broker, directory, 1));
        app.setStateListener((state, before) -> {
            synchronized (lock) {
                states.add(state);
            }
        });
        app.start();
        await().atMost(LONG).until(() -> states.contains(StreamsApp.State.RUNNING));

        assertThat(CompletableFuture.runAsync(() -> {
                    synchronized (lock) {
                        app.close();
                    }
                }))
                .succeedsWithin(LONG);

        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(states).endsWith(StreamsApp.State.PENDING_SHUTDOWN, StreamsApp.State.NOT_RUNNING));
    }

    @ParameterizedTest
    @MethodSource("broker")
    void listenerWaitsDuringARebalance_otherThreadsGetAnswers(String broker, @TempDir Path directory) throws Exception {
        var isInListener = new CountDownLatch(1);
        var isAnswered = new CountDownLatch(1);
        try (var app = new StreamsApp(copy(), prepare(broker, directory, 2))) {
            app.setStateListener((state, before) -> {
                if (before == StreamsApp.State.RUNNING && state == StreamsApp.State.REBALANCING) {
                    isInListener.countDown();
                    Uninterruptibles.awaitUninterruptibly(isAnswered);
                }
            });
            try {
                app.start();
                await().atMost(LONG).until(app::state, StreamsApp.State.RUNNING::equals);
                new Thread(app::addStreamThread).start();
                assertThat(Uninterruptibles.awaitUninterruptibly(isInListener, LONG))
                        .isTrue();

                assertThat(CompletableFuture.supplyAsync(() -> questionsTo(app)))
                        .succeedsWithin(LONG);
            } finally {
                isAnswered.countDown();
            }
            // Kafka Streams closes slowly in a rebalance.
            await().atMost(LONG).until(app::state, StreamsApp.State.RUNNING::equals);
        }
    }

    @ParameterizedTest
    @MethodSource("broker")
    void listenerAndProcessorAskTheApplication_getAnswers(String broker, @TempDir Path directory) throws Exception {
        var started = new AtomicReference<StreamsApp>();
        var fromListener = new CompletableFuture<List<Object>>();
        var fromProcessor = new CompletableFuture<List<Object>>();
        var builder = new StreamsBuilder();
        builder.stream(in).foreach((key, value) -> fromProcessor.complete(questionsTo(started.get())));
        try (var app = new StreamsApp(builder.build(), prepare(broker, directory, 1, "a"))) {
            started.set(app);
            app.setStateListener((state, before) -> {
                if (state == StreamsApp.State.RUNNING) {
                    fromListener.complete(questionsTo(app));
                }
            });
            app.start();

            assertThat(fromListener).succeedsWithin(LONG).isEqualTo(List.of(true, true, 1, false));
            assertThat(fromProcessor).succeedsWithin(LONG).isEqualTo(List.of(true, true, 1, false));
        }
    }

    private static List<Object> questionsTo(StreamsApp app) {
        app.resume();
        return List.of(
                app.state().isRunningOrRebalancing(),
                !app.metrics().isEmpty(),
                app.metadataForLocalThreads().size(),
                app.isPaused());
    }

    @ParameterizedTest
    @MethodSource("broker")
    void filterQueriesTheTableBehindIt_dropsEachDuplicate(String broker, @TempDir Path directory) throws Exception {
        var started = new AtomicReference<StreamsApp>();
        var passed = new ConcurrentLinkedQueue<String>();
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in)
                .filter((key, value) -> seen(started.get()).get(key) == null)
                .peek((key, value) -> passed.add(key))
                .toTable(Materialized.as("seen"));
        try (var app = new StreamsApp(builder.build(), prepare(broker, directory, 1))) {
            started.set(app);
            app.start();
            await().atMost(LONG)
                    .ignoreException(InvalidStateStoreException.class)
                    .until(() ->
                            app.state() == StreamsApp.State.RUNNING && seen(app).get("a") == null);

            write(broker, 1, "a", "a", "b", "a", "b", "last");

            await().atMost(LONG).until(() -> passed.contains("last"));
            assertThat(passed).containsExactly("a", "b", "last");
        }
    }

    private static ReadOnlyKeyValueStore<String, String> seen(StreamsApp app) {
        return app.store(StoreQueryParameters.fromNameAndType("seen", QueryableStoreTypes.keyValueStore()));
    }

    private Topology copy() {
        var builder = new StreamsBuilder();
        builder.stream(in).to(out);
        return builder.build();
    }

    /** Creates the topics, writes the keys to each partition of the input, and returns the application's settings. */
    private Properties prepare(String broker, Path directory, int partitions, String... keys)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker))) {
            admin.createTopics(Stream.of(in, out)
                            .map(topic -> new NewTopic(topic, partitions, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        write(broker, partitions, keys);
        var settings = new Properties();
        settings.put("application.id", id);
        settings.put("bootstrap.servers", broker);
        settings.put("state.dir", directory.toString());
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return settings;
    }

    /** Each value is its partition, followed by its key. */
    private void write(String broker, int partitions, String... keys) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer())) {
            assertThat(IntStream.range(0, partitions)
                            .boxed()
                            .flatMap(partition -> Stream.of(keys)
                                    .map(key ->
                                            producer.send(new ProducerRecord<>(in, partition, key, partition + key))))
                            .toList())
                    .allSatisfy(sent -> assertThat(sent).succeedsWithin(LONG));
        }
    }

    private static Stream<Call> calls(String kind) {
        return CALLS.stream().filter(call -> call.kind().equals(kind));
    }

    private static <T> List<Set<T>> byInstance(String kind, Function<Call, T> property) {
        return List.copyOf(calls(kind)
                .collect(Collectors.groupingBy(Call::instance, Collectors.mapping(property, Collectors.toSet())))
                .values());
    }

    private static void note(String kind, Object instance, Object task) {
        CALLS.add(new Call(kind, instance, task.toString(), Thread.currentThread()));
    }

    private record Call(String kind, Object instance, String task, Thread thread) {}

    public static final class Extractor implements TimestampExtractor {
        @Override
        public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
            note("extractor", this, record.topic() + record.partition());
            return record.timestamp();
        }
    }

    public static final class Values extends Serdes.WrapperSerde<String> {
        public Values() {
            this(new Object());
        }

        private Values(Object instance) {
            super(
                    (topic, value) -> checked(instance, value, "unwritable").getBytes(StandardCharsets.UTF_8),
                    (topic, bytes) -> checked(instance, new String(bytes, StandardCharsets.UTF_8), "unreadable"));
        }

        private static String checked(Object instance, String value, String refused) {
            note("serde", instance, value.charAt(0));
            if (value.endsWith(refused)) {
                throw new SerializationException(value);
            }
            return value;
        }
    }

    private static final class Steps extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            note(
                    record.key().equals("last") ? "last" : "processor",
                    this,
                    context().taskId());
            if (record.key().equals("failing")) {
                throw new IllegalStateException(record.value());
            }
            context().forward(record);
        }
    }

    public static final class Unreadable implements DeserializationExceptionHandler {
        @Override
        public DeserializationExceptionHandler.Response handleError(
                ErrorHandlerContext at, ConsumerRecord<byte[], byte[]> record, Exception error) {
            note("deserialization", this, at.taskId());
            return DeserializationExceptionHandler.Response.resume();
        }

        @Override
        public void configure(Map<String, ?> settings) {}
    }

    public static final class Failing implements ProcessingExceptionHandler {
        @Override
        public ProcessingExceptionHandler.Response handleError(
                ErrorHandlerContext at, Record<?, ?> record, Exception error) {
            note("processing", this, at.taskId());
            return ProcessingExceptionHandler.Response.resume();
        }

        @Override
        public void configure(Map<String, ?> settings) {}
    }

    public static final class Unwritable implements ProductionExceptionHandler {
        @Override
        public ProductionExceptionHandler.Response handleError(
                ErrorHandlerContext at, ProducerRecord<byte[], byte[]> record, Exception error) {
            return ProductionExceptionHandler.Response.fail();
        }

        @Override
        @SuppressWarnings("rawtypes") // as in Kafka Streams
        public ProductionExceptionHandler.Response handleSerializationError(
                ErrorHandlerContext at, ProducerRecord record, Exception error, SerializationExceptionOrigin origin) {
            note("production", this, at.taskId());
            return ProductionExceptionHandler.Response.resume();
        }

        @Override
        public void configure(Map<String, ?> settings) {}
    }

    public static final class ByValue implements Partitioner {
        @Override
        public int partition(
                String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
            note("partitioner", this, "");
            return valueBytes[0] - '0';
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    private static final class Given implements StreamPartitioner<String, String> {
        @Override
        @SuppressWarnings("deprecation") // the only abstract method
        public Optional<Set<Integer>> partitions(String topic, String key, String value, int count) {
            note("given", this, "");
            return Optional.of(Set.of(value.charAt(0) - '0'));
        }
    }

    public static final class Setter implements RocksDBConfigSetter {
        @Override
        public void setConfig(String store, Options options, Map<String, Object> settings) {
            note("setter", this, store);
        }

        @Override
        public void close(String store, Options options) {}
    }

    public static final class Wrapper implements ProcessorWrapper {
        @Override
        public <K, V, L, W> WrappedProcessorSupplier<K, V, L, W> wrapProcessorSupplier(
                String name, ProcessorSupplier<K, V, L, W> supplier) {
            note("wrapper", this, name);
            return ProcessorWrapper.asWrapped(supplier);
        }

        @Override
        public <K, V, W> WrappedFixedKeyProcessorSupplier<K, V, W> wrapFixedKeyProcessorSupplier(
                String name, FixedKeyProcessorSupplier<K, V, W> supplier) {
            note("wrapper", this, name);
            return ProcessorWrapper.asWrappedFixedKey(supplier);
        }
    }
}
