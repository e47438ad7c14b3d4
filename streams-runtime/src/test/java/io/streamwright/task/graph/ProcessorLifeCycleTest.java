package io.streamwright.task.graph;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.Topology;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class ProcessorLifeCycleTest {
    @Test
    void punctuations_keepTheirScheduleAcrossACrash() {
        List<String> calls = new ArrayList<>();
        try (TopologyTestDriver driver = driver(
                context -> {
                    context.schedule(ofMillis(10), PunctuationType.STREAM_TIME, time -> calls.add("stream " + time));
                    context.schedule(ofMillis(10), PunctuationType.WALL_CLOCK_TIME, time -> {
                        calls.add("wall " + time);
                        context.forward(new Record<>("tick", "", time));
                    });
                },
                context -> {})) {
            pipe(driver, 5);
            pipe(driver, 17);
            driver.advanceWallClockTime(ofMillis(18));
            driver.crash();
            driver.restart();
            pipe(driver, 19);
            driver.advanceWallClockTime(ofMillis(3));
            pipe(driver, 21);
        }
        assertThat(calls).containsExactly("stream 5", "stream 17", "wall 18", "wall 21", "stream 21");
    }

    @Test
    void punctuationThatFellIntoTheDowntime_runsOnceAfterTheRestart() {
        List<Long> calls = new ArrayList<>();
        try (TopologyTestDriver driver = driver(
                context -> context.schedule(ofMillis(100), PunctuationType.WALL_CLOCK_TIME, calls::add),
                context -> {})) {
            pipe(driver, 1);
            driver.crash();
            driver.advanceWallClockTime(ofMillis(250));
            driver.restart();
            driver.advanceWallClockTime(ofMillis(50));
        }
        assertThat(calls).containsExactly(250L, 300L);
    }

    @Test
    void storeWriteInInit_isCommittedWithoutInput() {
        List<String> found = new ArrayList<>();
        try (TopologyTestDriver driver = driver(
                context -> found.add(context.<KeyValueStore<String, String>>getStateStore("store")
                        .putIfAbsent("seed", "kept")),
                context -> {})) {
            driver.crash();
            driver.restart();
        }
        assertThat(found).containsExactly(null, "kept");
    }

    @Test
    void forwardFromAnotherThread_isRefusedAndLeavesTheTaskIntact() {
        try (TopologyTestDriver driver =
                driver(context -> {}, context -> {
                    assertThatThrownBy(CompletableFuture.runAsync(
                                    () -> context.forward(new Record<>("foreign", "", 1)),
                                    call -> new Thread(call).start())::join)
                            .hasMessageContaining("does not own the task");
                    context.forward(new Record<>("own", "", 1));
                })) {
            pipe(driver, 1);

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readKeyValuesToList())
                    .containsExactly(KeyValue.pair("own", ""));
        }
    }

    private static void pipe(TopologyTestDriver driver, long timestamp) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("key", "", timestamp);
    }

    private static TopologyTestDriver driver(
            Consumer<ProcessorContext<String, String>> onInit, Consumer<ProcessorContext<String, String>> onRecord) {
        ProcessorSupplier<String, String, String, String> processor = () -> new ContextualProcessor<>() {
            @Override
            public void init(ProcessorContext<String, String> context) {
                super.init(context);
                onInit.accept(context);
            }

            @Override
            public void process(Record<String, String> record) {
                onRecord.accept(context());
            }
        };
        Topology topology = new Topology()
                .addSource("source", new StringDeserializer(), new StringDeserializer(), "in")
                .addProcessor("processor", processor, "source")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("store"), Serdes.String(), Serdes.String()),
                        "processor")
                .addSink("sink", "out", new StringSerializer(), new StringSerializer(), "processor");
        return new TopologyTestDriver(topology, Instant.EPOCH);
    }
}
