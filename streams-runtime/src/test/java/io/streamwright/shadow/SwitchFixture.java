package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import com.google.common.collect.Lists;
import com.google.common.collect.ObjectArrays;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.command.CommandTime;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** An original {@code app} and its shadow {@code next} on a simulated cluster, with the topics {@code in}, {@code other} and {@code out}. */
abstract class SwitchFixture {
    static final long BAD = 100;
    static final TimerStore<String, Long> TIMERS = new TimerStore<>("timers", Serdes.String(), Serdes.Long());

    final List<String> lines = new ArrayList<>();

    @TempDir
    Path directory;

    SimulatedApp original;
    SimulatedApp shadow;
    Map<String, String> inputSettings = Map.of();
    UnaryOperator<LogAdmin> topicsOfTool = UnaryOperator.identity();
    boolean hasDeadLetters = true;
    int outputPartitions = 1;
    boolean isFixed;
    long timestamp;

    @AfterEach
    void close() {
        shadow.close();
        original.close();
    }

    void startOriginal(Consumer<StreamsBuilder> code, long... values) {
        var settings = new Properties();
        settings.put("consumer.auto.offset.reset", "earliest");
        if (hasDeadLetters) {
            settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, "dead");
        }
        settings.put(
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class);
        settings.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, 100);
        original = new SimulatedApp(build(code), settings, directory, 1);
        shadow = original.addApplication(
                "next",
                build(code),
                Map.of(StreamsConfig.SHADOW_OF_CONFIG, "app", StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG, "true"));
        original.cluster().topics().create(new TopicSpec("in", 2, inputSettings));
        original.createTopic("out", outputPartitions);
        List.of("other", "joined", "dead").forEach(topic -> original.createTopic(topic, 1));
        original.deploy(build(code));
        write(values);
    }

    void startShadow(Consumer<StreamsBuilder> code) {
        shadow.deploy(build(code));
        shadow.runFor(3_000);
    }

    Savepoint save() {
        return save("saved");
    }

    Savepoint save(String name) {
        original.stop(false);
        Savepoint saved = original.savepoints().create(directory.resolve(name));
        original.deploy(original.blueprint());
        return saved;
    }

    Savepoint saveRunning(SimulatedApp side) {
        return SimulatedSavepoint.create(
                Savepoints.of(side.settingsOfTools(), logOfRunning()), directory.resolve("running"), time());
    }

    void restore(Savepoint saved) {
        shadow.savepoints().restore(saved, RestoreOptions.defaults());
    }

    static void reset(SimulatedApp side) {
        DisturbedReset.run(
                ApplicationReset.of(side.settingsOfTools()).readingAllInputs(StartingPoint.earliest()),
                side.settingsOfTools(),
                side.logOfTools(),
                false);
    }

    void write(long... values) {
        LongStream.of(values).forEach(this::produce);
        original.runFor(3_000);
    }

    void writeAt(int second, long value) {
        timestamp = 1_000L * (second - 1);
        write(value);
    }

    void produce(long value) {
        timestamp += 1_000;
        original.write(List.of(new ProducerRecord<>("in", null, timestamp, "a", value)));
    }

    void replay(SimulatedApp side) {
        isFixed = true;
        side.deadLetters().replay(any -> true);
        side.awaitReplays();
    }

    List<Long> values(String topic) {
        return Lists.transform(original.read(topic), TestRecord::value);
    }

    void assertAsks(String answer, String... details) {
        assertThatThrownBy(() -> run(tool()))
                .hasMessageContainingAll(ObjectArrays.concat("--accept " + answer, details));
    }

    ShadowSwitch tool() {
        return tool(shadow.settingsOfTools());
    }

    ShadowSwitch tool(Map<?, ?> settings) {
        return ShadowSwitch.of(settings, logOfRunning()).withProgress(lines::add);
    }

    LogProvider logOfRunning() {
        return Proxies.mapping(
                LogProvider.class,
                shadow.logOfTools(SimulatedInstance::withFrequentLookups),
                "open",
                (EngineLog log) -> Proxies.around(EngineLog.class, log, (method, arguments, call) -> {
                    if (method.equals("join")) {
                        throw new GroupMaxSizeReachedException("the group has members");
                    }
                    return method.equals("topics") ? topicsOfTool.apply(log.topics()) : call.get();
                }));
    }

    void run(ShadowSwitch tool) {
        assertThat(tool.run(Duration.ofMinutes(1), time())).isTrue();
    }

    CommandTime time() {
        return new CommandTime(shadow.cluster().timeline(), shadow::runFor);
    }

    KStream<String, Long> failing(KStream<String, Long> in) {
        return in.peek((key, value) -> Preconditions.checkArgument(isFixed || value != BAD));
    }

    static Consumer<StreamsBuilder> sums(UnaryOperator<KStream<String, Long>> before) {
        return builder -> sumsOf(before.apply(builder.stream("in"))).toStream().to("out");
    }

    static Consumer<StreamsBuilder> batches(UnaryOperator<KStream<String, Long>> before) {
        return builder -> before.apply(builder.addStateStore(TIMERS.builder()).stream("in"))
                .process(Batches::new, TIMERS.name())
                .to("out");
    }

    static Consumer<StreamsBuilder> pairs(UnaryOperator<KStream<String, Long>> before) {
        return builder -> before.apply(builder.addStateStore(heldStore()).stream("in"))
                .process(Pairs::new, "held")
                .to("out");
    }

    static StoreBuilder<KeyValueStore<String, Long>> heldStore() {
        return Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("held"), Serdes.String(), Serdes.Long());
    }

    /** Hides from the engine that the store is built in. */
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    static Consumer<StreamsBuilder> pairsInACustomStore() {
        return builder -> builder
                .addStateStore(Proxies.around(StoreBuilder.class, heldStore(), (method, any, call) -> call.get()))
                .<String, Long>stream("in")
                .process(Pairs::new, "held")
                .to("out");
    }

    static KTable<String, Long> sumsOf(KStream<String, Long> in) {
        return in.groupByKey().reduce(Long::sum);
    }

    static Topology build(Consumer<StreamsBuilder> code) {
        var builder = new StreamsBuilder();
        code.accept(builder);
        return builder.build();
    }

    /** Emits the sum of every two records of a key. */
    static final class Pairs extends ContextualProcessor<String, Long, String, Long> {
        @Override
        public void process(Record<String, Long> record) {
            KeyValueStore<String, Long> held = context().getStateStore("held");
            Long first = held.delete(record.key());
            if (first == null) {
                held.put(record.key(), record.value());
            } else {
                context().forward(record.withValue(first + record.value()));
            }
        }
    }

    static final class Batches extends ContextualProcessor<String, Long, String, Long> {
        private Timers<String, Long> timers;

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            timers = context.timers(
                    TIMERS, timer -> context.forward(new Record<>(timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<String, Long> record) {
            long sum = timers.get(record.key(), "batch").map(Timer::payload).orElse(0L) + record.value();
            timers.setInEventTime(record.key(), "batch", record.timestamp() + 10, sum);
        }
    }
}
