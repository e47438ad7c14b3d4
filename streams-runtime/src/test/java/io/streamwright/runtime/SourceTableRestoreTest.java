package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.FailOnInvalidTimestamp;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.state.QueryableStoreTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table that is restored from its source topic has the rows that processing gave it. */
@Tag("broker")
final class SourceTableRestoreTest extends RestoreFixture {
    private static final Serde<String> NUMBERS = Serdes.serdeFrom(
            new StringSerializer(),
            (topic, bytes) ->
                    Long.valueOf(new String(bytes, StandardCharsets.UTF_8)).toString());

    @BeforeEach
    void openLog() {
        connect("memory:" + id);
    }

    @Test
    void skippedUnreadableRecords_stayOutOfTheStore() throws InterruptedException {
        harness.write(input, "1", "10", "1", "bad", "2", "bad", "bad", "30");

        assertProcessedAndRestored(new FailOnInvalidTimestamp(), "1=10@0");
    }

    @Test
    void timestampExtractor_datesAndDropsTheSameRows() throws InterruptedException {
        harness.write(input, "1", "500", "2", "700", "2", "-1");

        assertProcessedAndRestored((record, time) -> Long.parseLong((String) record.value()), "1=500@500", "2=700@700");
    }

    @Test
    void equalKeysWithDifferentBytes_stayOneRow() throws InterruptedException {
        harness.write(input, "1", "10", "01", "20", "2", "30", "+2", null);

        assertProcessedAndRestored(new FailOnInvalidTimestamp(), "1=20@1");
    }

    @Test
    void extractorThatUsesPartitionTime_continuesFromItInATail() throws InterruptedException {
        TimestampExtractor next = (record, partitionTime) -> Math.max(partitionTime, 0) + 100;
        harness.write(input, "1", "10");
        assertProcessedAndRestored(next, "1=10@100");
        harness.write(input, "2", "20");
        table(next, "elsewhere");

        assertProcessedAndRestored(next, "1=10@100", "2=20@200");
    }

    private void assertProcessedAndRestored(TimestampExtractor extractor, String... rows) throws InterruptedException {
        assertThat(table(extractor, "first")).containsExactly(rows);
        assertThat(table(extractor, "second")).containsExactly(rows);
        assertThat(harness.log().topics().names()).doesNotContain(changelog.topic());
    }

    private List<String> table(TimestampExtractor extractor, String disk) throws InterruptedException {
        Properties settings = settings(
                disk,
                "topology.optimization",
                "all",
                "deserialization.exception.handler",
                LogAndContinueExceptionHandler.class.getName());
        StreamsBuilder builder = new StreamsBuilder();
        builder.table(input, Consumed.with(NUMBERS, NUMBERS).withTimestampExtractor(extractor), Materialized.as(STORE));
        List<String> rows = new ArrayList<>();
        try (StreamsApp app = harness.app(builder.build(settings), settings)) {
            app.start();
            awaitCaughtUp(app);
            try (var all = app.store(StoreQueryParameters.fromNameAndType(
                            STORE, QueryableStoreTypes.<String, String>timestampedKeyValueStore()))
                    .all()) {
                all.forEachRemaining(row -> rows.add(row.key + "=" + row.value.value() + "@" + row.value.timestamp()));
            }
        }
        return rows;
    }
}
