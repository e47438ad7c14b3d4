package io.streamwright.savepoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WindowedKeyEditTest {
    private static final Serde<Windowed<String>> KEYS = WindowedSerdes.timeWindowedSerdeFrom(String.class, 10);

    @Test
    void rowsArePutIntoATableBehindARepartition_laterRecordsFindThem(
            @TempDir(factory = InMemoryTempDir.class) Path directory) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, value) -> windowed(key), Grouped.with(KEYS, Serdes.String()))
                .reduce(String::concat, Materialized.as("texts"))
                .toStream((key, text) -> key.key())
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
        Topology topology = builder.build();
        List<String> keys = List.of("a", "b", "c", "d", "e");
        try (var harness = new AppHarness(directory.resolve("state"))) {
            harness.createTopic("in", 4);
            harness.createTopic("out", 1);
            harness.runToEnd(topology);
            Savepoints tool = Savepoints.of(harness.settings());
            var saved = tool.create(directory.resolve("saved"));
            try (SavepointEdit edit = saved.edit(directory.resolve("edited"))) {
                edit.putAll(
                        new SavedStore<>("texts", KEYS, Serdes.String()),
                        rows -> keys.forEach(key -> rows.accept(windowed(key), "put")));
                tool.restore(edit.commit(), RestoreOptions.defaults().overwriting());
            }
            keys.forEach(key -> harness.write("in", key, "+"));

            harness.runToEnd(topology);

            assertThat(harness.read("out")).hasSameSizeAs(keys).allMatch(record -> record.contains("=put+"));
        }
    }

    private static Windowed<String> windowed(String key) {
        return new Windowed<>(key, new TimeWindow(0, 10));
    }
}
