package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StoreQueryParameters;
import io.streamwright.Topology;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.TopologyTestDriver;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A processor files a reading for each minute under the time in its value, and its store keeps five minutes. */
class ClockAheadInOwnStoresTest {
    private static final long MINUTE_MS = 60_000;

    private final long nowMs = System.currentTimeMillis();

    private AppHarness harness;

    enum Place {
        TASK,
        GLOBAL,
        /** The store is restored from its input. */
        READ_ONLY
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest
    @CsvSource({"TASK,true", "TASK,false", "GLOBAL,true", "GLOBAL,false", "READ_ONLY,true", "READ_ONLY,false"})
    void oneDeviceIsAhead_othersAreKeptAndExpireAsWithoutIt(Place place, boolean isStamped)
            throws InterruptedException {
        IntToLongFunction ahead = minute -> nowMs + 50 * MINUTE_MS + minute;
        write("device", 0, 8, this::past, this::past);
        write("ahead", 8, 10, ahead, isStamped ? ahead : this::past);
        write("device", 8, 10, this::past, this::past);
        assertThat(minutesOf("device", place, false)).containsExactly(5, 6, 7, 8, 9);

        write("ahead", 10, 12, ahead, isStamped ? ahead : _ -> past(9));
        write("device", 10, 12, this::past, this::past);
        assertThat(minutesOf("device", place, false)).containsExactly(7, 8, 9, 10, 11);

        write("device", 12, 14, this::past, this::past);
        assertThat(minutesOf("device", place, true)).containsExactly(9, 10, 11, 12, 13);
        assertThat(minutesOf("ahead", place, false)).containsExactly(8, 9, 10, 11);
    }

    @ParameterizedTest
    @EnumSource
    void entriesLagTheirRecords_oneThatIsAheadLetsNoneExpire(Place place) throws InterruptedException {
        IntToLongFunction uploaded = minute -> past(minute + 15);
        write("device", 0, 4, this::past, uploaded);
        write("ahead", 3, 4, _ -> nowMs + 50 * MINUTE_MS, uploaded);
        assertThat(minutesOf("device", place, false)).containsExactly(0, 1, 2, 3);

        write("device", 4, 7, this::past, uploaded);
        assertThat(minutesOf("device", place, false)).containsExactly(2, 3, 4, 5, 6);
    }

    @ParameterizedTest
    @EnumSource
    void allRecordsAreForecasts_theyExpire(Place place) throws InterruptedException {
        IntToLongFunction forecast = minute -> nowMs + (60 + minute) * MINUTE_MS;
        write("forecast", 0, 10, forecast, forecast);

        assertThat(minutesOf("forecast", place, false)).containsExactly(5, 6, 7, 8, 9);
    }

    @ParameterizedTest
    @EnumSource
    void limitIsTurnedOff_storeFollowsEveryEntry(Place place) throws InterruptedException {
        write("ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS, this::past);
        write("device", 0, 10, this::past, this::past);

        assertThat(minutesOf("device", place, false, "stream.time.max.ahead.ms", "-1"))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void testDriver_storeFollowsEveryEntry(Place place) {
        try (var driver = new TopologyTestDriver(topology(place), harness.settings())) {
            var in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            in.pipeInput("device", "0 " + past(0), past(0));
            in.pipeInput("ahead", "1 " + (nowMs + 50 * MINUTE_MS), past(1));

            assertThat(driver.<String, Integer>getWindowStore("readings").fetch("device", past(0)))
                    .isNull();
        }
    }

    private long past(int minute) {
        return nowMs + (minute - 30) * MINUTE_MS;
    }

    private void write(String key, int from, int to, IntToLongFunction filedAt, IntToLongFunction timestamp) {
        harness.write(
                "in",
                IntStream.range(from, to)
                        .mapToObj(minute -> new ProducerRecord<>(
                                "in",
                                null,
                                timestamp.applyAsLong(minute),
                                key,
                                minute + " " + filedAt.applyAsLong(minute)))
                        .toList());
    }

    /** Runs the application until it has caught up, and returns what its store has of a key. */
    private List<Integer> minutesOf(String key, Place place, boolean restores, String... settings)
            throws InterruptedException {
        try (StreamsApp app = harness.app(topology(place), harness.settings(settings))) {
            if (restores) {
                app.cleanUp();
            }
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            ReadOnlyWindowStore<String, Integer> store =
                    app.store(StoreQueryParameters.fromNameAndType("readings", QueryableStoreTypes.windowStore()));
            List<Integer> minutes = new ArrayList<>();
            try (var rows = store.fetch(key, Instant.EPOCH, Instant.ofEpochMilli(2 * nowMs))) {
                rows.forEachRemaining(row -> minutes.add(row.value));
            }
            return minutes;
        }
    }

    private static Topology topology(Place place) {
        StoreBuilder<WindowStore<String, Integer>> store = Stores.windowStoreBuilder(
                Stores.persistentWindowStore("readings", ofMinutes(5), ofMinutes(1), false),
                Serdes.String(),
                Serdes.Integer());
        ProcessorSupplier<String, String, Void, Void> filing = Filing::new;
        var strings = new StringDeserializer();
        var topology = new Topology();
        return switch (place) {
            case TASK ->
                topology.addSource("source", "in")
                        .addProcessor("filing", filing, "source")
                        .addStateStore(store, "filing");
            case GLOBAL ->
                topology.addGlobalStore(
                        store.withLoggingDisabled(), "source", strings, strings, "in", "filing", filing);
            case READ_ONLY -> topology.addReadOnlyStateStore(store, "source", strings, strings, "in", "filing", filing);
        };
    }

    private static final class Filing extends ContextualProcessor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {
            String[] fields = record.value().split(" ", 2);
            WindowStore<String, Integer> store = context().getStateStore("readings");
            store.put(record.key(), Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
        }
    }
}
