package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An input that is ahead while a window's sources are idle makes no record late there, unless its records reach it. */
final class UnrelatedInputTest {
    private static final long QUIET_MS = 3_000;

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, Long> in = builder.stream("in");
    private final KStream<String, Long> ahead = builder.stream("ahead");

    @TempDir
    private Path directory;

    private SimulatedApp app;

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest(name = "repartitions={0}")
    @ValueSource(booleans = {false, true})
    void finalResultMeetsTheRecordThatReleasedIt_isNotLate(boolean repartitions) {
        KStream<String, Long> records = repartitions ? in.repartition() : in;
        countTwoPaths(records, finalCounts(records).repartition());

        assertThat(countsOfFirstRecord()).containsExactly(2L);
    }

    @Test
    void recordOvertakesTheFinalResultThatItReleases_bothAreCounted() {
        KStream<String, Long> slow = in.repartition().repartition();
        finalCounts(finalCounts(slow).merge(in).repartition()).to("out");
        in.merge(ahead);

        assertThat(countsOfFirstRecord()).containsExactly(2L);
    }

    @ParameterizedTest(name = "repartitions={0}")
    @ValueSource(booleans = {false, true})
    void timersFireByTheOtherInput_theirRepartitionedRecordsAreNotLate(boolean repartitions) {
        KStream<String, Long> delayed =
                (repartitions ? in.repartition() : in).delay(Delayed.inEventTime(Duration.ofMillis(500)));
        countTwoPaths(delayed, delayed.repartition().repartition());
        start();
        write("in", "a", 100);
        write("in", "b", 200);
        app.runUntilQuiet(QUIET_MS);

        write("ahead", "c", 5_000);
        app.runUntilQuiet(QUIET_MS);
        write("in", "d", 10_000);
        write("in", "e", 20_000);
        app.runUntilQuiet(QUIET_MS);

        assertThat(countsOf("a")).containsExactly(2L);
    }

    /** Counts the records of both paths, in a task that also reads the topic that is ahead. */
    private void countTwoPaths(KStream<String, Long> one, KStream<String, Long> other) {
        finalCounts(one.merge(other)).to("out");
        one.merge(ahead);
    }

    private static KStream<String, Long> finalCounts(KStream<String, Long> records) {
        return records.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count()
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key());
    }

    /** Lets the source become idle after one record, and then continue. */
    private List<Long> countsOfFirstRecord() {
        start();
        write("in", "a", 100);
        write("ahead", "b", 5_000);
        app.runUntilQuiet(QUIET_MS);

        write("in", "c", 1_000);
        app.runUntilQuiet(QUIET_MS);
        return countsOf("a");
    }

    private void start() {
        var settings = new Properties();
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        app = new SimulatedApp(builder.build(), settings, directory, 0);
        List.of("in", "ahead", "out").forEach(topic -> app.createTopic(topic, 1));
        app.start();
    }

    private void write(String topic, String key, long timestamp) {
        app.write(List.of(new ProducerRecord<>(topic, null, timestamp, key, 1L)));
    }

    private List<Long> countsOf(String key) {
        return app.read("out").stream()
                .filter(record -> record.key().equals(key))
                .map(TestRecord::value)
                .toList();
    }
}
