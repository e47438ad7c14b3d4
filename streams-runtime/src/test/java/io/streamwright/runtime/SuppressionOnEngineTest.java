package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.WaitingWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Suppressed.BufferConfig;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A suppression buffer is a persistent store: it has local state and standbys, and holds back no source. */
@Tag("slow")
final class SuppressionOnEngineTest extends SharedGroupFixture {
    private final AtomicLong restored = new AtomicLong();

    @Test
    void restart_restoresNothingAndEmitsEachWindowOnce() throws InterruptedException {
        try (StreamsApp app = counting("first")) {
            writeAt(0);
            awaitCaughtUp(app);
        }

        assertFirstWindowsAreEmittedWithoutARestore(counting("first"));
    }

    @Test
    void inMemoryStoresByDefault_bufferStaysOnTheHeapAndIsRestored() throws InterruptedException {
        String inMemory = BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class.getName();
        writeAt(0);
        for (int start = 0; start < 2; start++) {
            try (StreamsApp app = counting("only", "dsl.store.suppliers.class", inMemory)) {
                awaitCaughtUp(app);
            }
        }

        assertThat(restored).hasValue(KEYS.size());
    }

    @Test
    void standbyTakesOver_restoresNothingAndEmitsEachWindowOnce() throws InterruptedException {
        StreamsApp first = counting("first", "num.standby.replicas", "1");
        StreamsApp second = counting("second", "num.standby.replicas", "1");
        awaitShare(first, 2);
        awaitShare(second, 2);
        writeAt(0);
        awaitCaughtUp(first, second);
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(second.allLocalStorePartitionLags().get("held-store"))
                                .hasSize(PARTITIONS)
                                .allSatisfy((partition, lag) ->
                                        assertThat(lag.offsetLag()).isZero()));

        first.close();

        assertFirstWindowsAreEmittedWithoutARestore(second);
    }

    private void assertFirstWindowsAreEmittedWithoutARestore(StreamsApp app) throws InterruptedException {
        awaitShare(app, PARTITIONS);
        writeAt(10);
        awaitCaughtUp(app);
        assertThat(harness.read(id + "-out"))
                .containsExactlyInAnyOrderElementsOf(
                        KEYS.stream().map(key -> key + "=1@0").toList());
        assertThat(restored).hasValue(0);
    }

    @Test
    void onePartitionHoldsTimeBack_backlogOfTheOtherIsCopiedAndBuffered() {
        int backlog = 300_000;
        String in = id + "-skewed";
        harness.createTopic(in, 2);
        harness.write(in, "d", "stamped 1970"); // partition 1
        harness.write(
                in,
                IntStream.range(0, backlog)
                        .mapToObj(index -> new ProducerRecord<>(in, null, 1_800_000_000_000L + index, "a", ""))
                        .toList());
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream(in);
        input.to(id + "-out");
        input.groupBy((key, value) -> "all")
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count()
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()));
        StreamsApp app = harness.app(
                builder.build(), harness.settings("watermark.idle.ms", "3600000", "state.memory.max.bytes", "1000000"));

        try (app) {
            app.start();

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(app.progress().waiting().values())
                            .extracting(WaitingWindows::count)
                            .containsExactly(backlog / 10 + 1));
        }
        assertThat(harness.readBytes(id + "-out")).hasSize(backlog + 1);
    }

    private void writeAt(long timestampMs) {
        List<ProducerRecord<String, String>> records = KEYS.stream()
                .map(key -> new ProducerRecord<>(id + "-in", null, timestampMs, key, ""))
                .toList();
        harness.write(id + "-in", records);
    }

    private StreamsApp counting(String instance, String... settings) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count()
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()).withName("held"))
                .toStream((window, count) -> window.key())
                .mapValues(count -> String.valueOf(count))
                .to(id + "-out");
        Topology topology = builder.build();
        StreamsApp app = prepare(topology, instance, settings);
        app.setGlobalStateRestoreListener(new StateRestoreListener() {
            @Override
            public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {}

            @Override
            public void onBatchRestored(TopicPartition partition, String store, long endOffset, long records) {
                if (store.equals("held-store")) {
                    restored.addAndGet(records);
                }
            }

            @Override
            public void onRestoreEnd(TopicPartition partition, String store, long totalRestored) {}
        });
        app.start();
        return app;
    }
}
