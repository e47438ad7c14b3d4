package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A task takes several inputs in the order of their timestamps, however they are fetched (KIP-695). Elsewhere, a stream ran ahead of the
 * table it is joined with, and found no rows.
 */
@Tag("broker")
final class InputsInTimeOrderTest {
    private static final int RECORDS = 10_000;

    @TempDir
    Path directory;

    /** All rows are older than the stream's records. */
    private void assertAllRowsAreFound(AppHarness harness, String prefix) throws InterruptedException {
        harness.createTopic(prefix + "rows", 1);
        harness.createTopic(prefix + "stream", 1);
        harness.createTopic(prefix + "out", 1);
        harness.write(prefix + "stream", records(prefix + "stream", RECORDS));
        harness.write(prefix + "rows", records(prefix + "rows", 0));
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(prefix + "stream")
                .leftJoin(builder.<String, String>table(prefix + "rows"), (value, row) -> row == null ? "none" : "row")
                .to(prefix + "out");

        harness.runToEnd(
                builder.build(),
                StreamsConfig.APPLICATION_ID_CONFIG,
                prefix + "app",
                // little of each at a time, so that fetching decides nothing
                StreamsConfig.mainConsumerPrefix("max.poll.records"),
                "100",
                StreamsConfig.mainConsumerPrefix("max.partition.fetch.bytes"),
                "2000");

        List<String> results = harness.read(prefix + "out");
        assertThat(results).hasSize(RECORDS).noneMatch(result -> result.contains("none"));
    }

    private static List<ProducerRecord<String, String>> records(String topic, long firstTimestamp) {
        return IntStream.range(0, RECORDS)
                .mapToObj(number -> new ProducerRecord<>(topic, null, firstTimestamp + number, "k" + number, "v"))
                .toList();
    }

    @Test
    void streamOnTheEmbeddedLog_doesNotRunAheadOfItsTable() throws Exception {
        try (AppHarness harness = new AppHarness(directory)) {
            assertAllRowsAreFound(harness, "");
        }
    }

    @Test
    void streamOnKafka_doesNotRunAheadOfItsTable() throws Exception {
        try (AppHarness harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            assertAllRowsAreFound(harness, "time-order-");
        }
    }
}
