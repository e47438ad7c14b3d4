package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap that an instance uses does not depend on the size of its rows. */
final class LargeRowsTest {
    private static final int ROW_BYTES = 60_000;
    private static final Serde<Long> PADDED = Serdes.serdeFrom(
            (topic, value) -> ByteBuffer.allocate(ROW_BYTES).putLong(value).array(),
            (topic, bytes) -> ByteBuffer.wrap(bytes).getLong());

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final List<WeakReference<byte[]>> readValues = new ArrayList<>();
    private SimulatedApp app;
    private long maxUncommittedBytes;

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void smallRecordsUpdateLargeRows_transactionEndsNearItsLimit() {
        run(200);

        assertThat(maxUncommittedBytes).isBetween((long) ROW_BYTES, 2L << 20);
    }

    @Test
    void restart_keepsNoValueOnWhichItHasTriedTheSerdes() {
        run(10);
        app.stop(false);
        UnaryOperator<EngineLog> watched = log -> Proxies.mapping(
                EngineLog.class,
                log,
                "openReader",
                (LogReader reader) -> Proxies.mapping(LogReader.class, reader, "poll", this::withWatchedValues));
        app.wrapInstances(log -> Proxies.mapping(EngineLog.class, log, "forBookkeeping", watched));

        app.deploy(topology());
        app.runUntilQuiet(1_000);
        System.gc();

        assertThat(readValues).isNotEmpty();
        assertThat(readValues.stream().filter(value -> value.get() != null).count())
                .isZero();
    }

    private List<FetchedRecords> withWatchedValues(List<FetchedRecords> polled) {
        boolean isSample = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".RowSample")));
        if (!isSample) {
            return polled;
        }
        return polled.stream()
                .map(fetched -> new FetchedRecords(
                        fetched.partition(),
                        fetched.records().stream().map(this::withWatchedValue).toList(),
                        fetched.nextOffset()))
                .toList();
    }

    private LogRecord withWatchedValue(LogRecord row) {
        byte[] value = row.value().clone();
        readValues.add(new WeakReference<>(value));
        return new LogRecord(row.offset(), row.timestamp(), row.key(), value, row.headers());
    }

    private void run(int rows) {
        var settings = new Properties();
        settings.put("statestore.uncommitted.max.bytes", "100000");
        app = new SimulatedApp(topology(), settings, directory, LongRuns.seed(1));
        app.addInstance();
        app.createTopic("in", 1);
        app.write(LongStream.range(0, rows)
                .mapToObj(number -> new ProducerRecord<>("in", null, number, "key-" + number, Long.valueOf(number)))
                .toList());
        app.deploy(topology());
        app.runUntilQuiet(1_000);
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), Serdes.String(), PADDED));
        builder.<String, Long>stream("in").process(Keep::new, "rows");
        return builder.build();
    }

    private final class Keep extends ContextualProcessor<String, Long, String, Long> {
        @Override
        public void process(Record<String, Long> record) {
            KeyValueStore<String, Long> rows = context().getStateStore("rows");
            rows.put(record.key(), record.value());
            maxUncommittedBytes = Math.max(maxUncommittedBytes, rows.approximateNumUncommittedBytes());
        }
    }
}
