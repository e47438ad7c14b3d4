package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.StateStoreRestoringException;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks run only on stores that equal their committed changelogs. */
@Tag("broker")
final class RestoreTest extends RestoreFixture {

    @ParameterizedTest
    @CsvSource({"EMBEDDED, empty", "EMBEDDED, old", "KAFKA, empty", "KAFKA, old"})
    void foreignTransactionOpenOnTheChangelog_isWaitedFor(LogKind log, String disk) throws InterruptedException {
        connect(log);
        writeOnes(50);
        try (TransactionalWriter foreign = foreignWriter()) {
            try (StreamsApp first = app(sum(), "old")) {
                first.start();
                awaitCaughtUp(first);
                leaveTransactionOpen(foreign, changelog);
                writeOnes(50);
                awaitCaughtUp(first);
            }
            writeOnes(10);

            try (StreamsApp second = app(sum(), disk)) {
                second.start();
                awaitBlockedRestore(second, disk.equals("old") ? "100" : "50");
                foreign.abort().join();

                assertThat(rows(second, STORE)).isEqualTo(Map.of("a", "110"));
            }
        }
    }

    @Test
    void transactionOpenOnAGlobalTopic_delaysOnlyTheRowsBehindIt() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        harness.write(input, "a", "old");
        try (TransactionalWriter foreign = foreignWriter();
                StreamsApp app = app(globalTable(input), "disk")) {
            leaveTransactionOpen(foreign, new TopicPartition(input, 0));
            harness.write(input, "a", "new");

            app.start();
            await().atMost(AppHarness.LONG).until(() -> app.state() == StreamsApp.State.RUNNING);
            assertThat(store(app, STORE).get("a")).isEqualTo("old");
            foreign.abort().join();

            assertThat(rows(app, STORE)).isEqualTo(Map.of("a", "new"));
        }
    }

    private TransactionalWriter foreignWriter() {
        return harness.log().openWriter(new WriterOptions(id + "-foreign", Duration.ofMinutes(5), AppHarness.LONG));
    }

    private static void awaitBlockedRestore(StreamsApp app, String restoredValue) {
        var stale = StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, String>keyValueStore())
                .enableStaleStores();
        await().atMost(AppHarness.LONG)
                .ignoreExceptionsInstanceOf(InvalidStateStoreException.class)
                .untilAsserted(() -> {
                    assertThat(app.store(stale).get("a")).isEqualTo(restoredValue);
                    assertThatThrownBy(() -> store(app, STORE).get("a"))
                            .isInstanceOf(StateStoreRestoringException.class);
                });
        assertThat(app.state()).isEqualTo(StreamsApp.State.REBALANCING);
    }

    @Test
    void tombstoneCompactedAwayWhileAnInstanceWasDown_doesNotReviveTheRow() throws InterruptedException {
        connect(LogKind.KAFKA);
        StreamsBuilder builder = new StreamsBuilder();
        builder.table(
                input,
                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(STORE)
                        .withLoggingEnabled(Map.of(
                                "delete.retention.ms", "1", "segment.ms", "1", "min.cleanable.dirty.ratio", "0")));
        Topology table = builder.build();
        harness.write(input, "a", "1", "b", "1");
        assertThat(run(table, "old")).containsOnlyKeys("a", "b");
        assertThat(run(globalTable(changelog.topic()), "global", "application.id", "global-" + id))
                .containsOnlyKeys("a", "b");
        harness.write(input, "a", null);
        try (StreamsApp elsewhere = app(table, "elsewhere");
                var writer = TopicWriter.open(
                        harness.log(), input, new StringSerializer(), new StringSerializer(), id + "-writer")) {
            elsewhere.start();
            await().pollInSameThread().atMost(Duration.ofMinutes(2)).until(() -> {
                writer.write("b", "2"); // rolls a segment, so that the cleaner has work
                writer.commit();
                return harness.read(changelog.topic()).stream().noneMatch(record -> record.startsWith("a="));
            });
        }

        assertThat(run(table, "old")).isEqualTo(Map.of("b", "2"));
        assertThat(run(globalTable(changelog.topic()), "global", "application.id", "global-" + id))
                .isEqualTo(Map.of("b", "2"));
    }

    @Test
    void interceptorThatDropsNextOffsets_stillGetsPastTheLastMarker() throws InterruptedException {
        connect(LogKind.KAFKA);
        writeOnes(1);

        assertThat(run(globalTable(input), "disk", "global.consumer.interceptor.classes", Copying.class.getName()))
                .isEqualTo(Map.of("a", "1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {130, 100, 5})
    void logReplacedUnderAGlobalTable_leavesOnlyTheNewRows(int newRows) throws Exception {
        connect(LogKind.EMBEDDED);
        writeRows(100, "old");
        run(globalTable(input), "disk");

        replaceLog();
        Map<String, String> expected = writeRows(newRows, "new");

        assertThat(run(globalTable(input), "disk")).isEqualTo(expected);
    }

    @Test
    void logReplacedUnderATask_leavesOnlyTheNewRows() throws Exception {
        connect(LogKind.EMBEDDED);
        writeOnes(3);
        run(sum(), "old");

        replaceLog();
        Map<String, String> expected = writeRows(10, "7");
        run(sum(), "elsewhere");

        assertThat(run(sum(), "old")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2}) // a second run moves the position past the last commit marker
    void embeddedResetThatMissesTheStateDirectory_stillStartsFromAnEmptyStore(int runs) throws Exception {
        connect(LogKind.EMBEDDED);
        writeOnes(3);
        for (int run = 0; run < runs; run++) {
            run(sum(), "old");
        }
        Files.move(directory.resolve("old"), directory.resolve("missed"));

        ApplicationReset.of(settings("old"))
                .reading(Set.of(input), StartingPoint.earliest())
                .run();

        assertThat(run(sum(), "missed")).isEqualTo(Map.of("a", "3"));
    }

    private void replaceLog() throws IOException {
        closeLog();
        Files.move(directory.resolve("log"), directory.resolve("removed"));
        connect(LogKind.EMBEDDED);
    }

    private Map<String, String> writeRows(int count, String value) {
        List<String> keys = IntStream.range(0, count).mapToObj(row -> "k" + row).toList();
        harness.write(input, Lists.transform(keys, key -> new ProducerRecord<>(input, 0, 0L, key, value)));
        return Maps.toMap(keys, key -> value);
    }

    /** Builds its result as interceptors did before KIP-1094. */
    public static final class Copying implements ConsumerInterceptor<byte[], byte[]> {
        @Override
        public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
            return new ConsumerRecords<>(Maps.toMap(records.partitions(), records::records), Map.of());
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }
}
