package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task with very many windows or repartition topics has more times than a broker accepts with an offset. */
@Tag("slow")
class OffsetMetadataLimitTest {
    private static final int BRANCHES = 100;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyBranches_fitTheDefaultLimit_andEmitEachWindowOnce(boolean repartitionsEach, @TempDir Path directory) {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 2);
            Topology topology = branches(orders, repartitionsEach);
            for (List<Integer> minutes : List.of(List.of(0, 70), List.of(59, 60), List.of(70, 130))) {
                orders.write(minutes.get(0), minutes.get(1)); // the second run gets only a late order
                try (var app = new ManualCommitApp(
                        topology, harness.settings("default.dsl.store", "in_memory"), harness.log())) {
                    for (int commit = 0; commit < 20; commit++) {
                        app.advance(1_000);
                        app.run();
                        app.sendCommits();
                        assertThat(harness.log()
                                        .topics()
                                        .lastCommittedOffsets("app")
                                        .values())
                                .allSatisfy(
                                        offset -> assertThat(offset.metadata()).hasSizeLessThanOrEqualTo(4_096));
                    }
                    assertThat(app.stepped().takeFailure()).isEmpty();
                }
            }

            assertThat(harness.read(orders.out(), new LongDeserializer()))
                    .extracting(ConsumerRecord::key)
                    .doesNotHaveDuplicates();
            assertThat(orders.counted()).isEqualTo(BRANCHES * 120);
        }
    }

    private static Topology branches(Orders orders, boolean repartitionsEach) {
        var builder = new StreamsBuilder();
        KStream<String, String> byCustomer =
                builder.<String, String>stream(orders.in()).selectKey((order, customer) -> customer);
        KStream<String, String> shared = repartitionsEach ? byCustomer : byCustomer.repartition();
        for (int branch = 0; branch < BRANCHES; branch++) {
            String name = "branch-" + branch;
            shared.filter((customer, same) -> true)
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .toStream((window, count) -> name + window)
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));
        }
        return builder.build();
    }
}
