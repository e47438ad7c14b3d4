package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KafkaStreams.State;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.MissingSourceTopicException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls in which the replacement's {@code KafkaStreams} follows Kafka Streams rather than {@code StreamsApp}. */
final class LifeCycleTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final StoreQueryParameters<ReadOnlyKeyValueStore<String, String>> ROWS =
            StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.keyValueStore());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private final List<Throwable> handled = new CopyOnWriteArrayList<>();
    private String address;
    private KafkaStreams streams;

    @BeforeEach
    void configure(@TempDir Path directory) {
        address = "embedded:" + directory.resolve("log");
        settings.put("application.id", "life");
        settings.put("bootstrap.servers", address);
        settings.put("embedded.auto.create.topics", "false");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
    }

    @AfterEach
    void close() {
        assertThat(streams.close(PATIENCE)).isTrue();
    }

    private void createInput() {
        try (LogClient log = Logs.open(address, Map.of())) {
            log.topics().createIfMissing(new TopicSpec("in", 1, Map.of()));
        }
    }

    private void start(StreamThreadExceptionResponse response) {
        streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> {
            handled.add(error);
            return response;
        });
        streams.start();
    }

    private void startTable(StreamThreadExceptionResponse response) {
        builder.table("in", Materialized.as("rows"));
        start(response);
    }

    private void awaitState(State state) {
        await().atMost(PATIENCE).until(() -> streams.state() == state);
    }

    @Test
    void missingSourceTopic_goesToTheHandlerAndEndsInError() {
        startTable(StreamThreadExceptionResponse.SHUTDOWN_CLIENT);

        awaitState(State.ERROR);
        assertThat(handled).singleElement().isInstanceOf(MissingSourceTopicException.class);
    }

    @Test
    void missingSourceTopicWithReplaceThread_runsOnceTheTopicExists() {
        startTable(StreamThreadExceptionResponse.REPLACE_THREAD);
        await().atMost(PATIENCE).until(() -> !handled.isEmpty());

        createInput();

        awaitState(State.RUNNING);
    }

    @Test
    void closeWhileWaitingForATopic_endsInNotRunning() {
        startTable(StreamThreadExceptionResponse.REPLACE_THREAD);

        streams.close();

        assertThat(streams.state()).isEqualTo(State.NOT_RUNNING);
    }

    @Test
    void otherFailedStart_goesToTheHandlerAndEndsInError() {
        createInput();
        try (LogClient log = Logs.open(address, Map.of())) {
            log.topics().createIfMissing(new TopicSpec("life-rows-changelog", 3, Map.of()));
        }

        startTable(StreamThreadExceptionResponse.REPLACE_THREAD);

        awaitState(State.ERROR);
        assertThat(handled).singleElement().asString().contains("life-rows-changelog");
    }

    @Test
    void globalStore_isRestoredWhenStartReturns() {
        createInput();
        try (var writer = TopicWriter.open(address, "in", new StringSerializer(), new StringSerializer())) {
            for (int row = 0; row < 5_000; row++) {
                writer.write("key-" + row, "value");
            }
        }
        builder.globalTable("in", Materialized.as("rows"));

        start(StreamThreadExceptionResponse.SHUTDOWN_CLIENT);

        assertThat(streams.store(ROWS).get("key-4999")).isEqualTo("value");
    }

    @Test
    void storeWithNothingToRestore_isReportedToTheRestoreListener() {
        createInput();
        builder.table("in", Materialized.as("rows"));
        List<String> calls = new CopyOnWriteArrayList<>();
        streams = new KafkaStreams(builder.build(), settings);
        streams.setGlobalStateRestoreListener(new StateRestoreListener() {
            @Override
            public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {
                calls.add("start " + store + " " + startOffset + " " + endOffset);
            }

            @Override
            public void onBatchRestored(TopicPartition partition, String store, long batchEndOffset, long records) {
                calls.add("batch");
            }

            @Override
            public void onRestoreEnd(TopicPartition partition, String store, long records) {
                calls.add("end " + store + " " + records);
            }
        });

        streams.start();

        awaitState(State.RUNNING);
        assertThat(calls).containsExactly("start rows 0 0", "end rows 0");
    }

    @Test
    void metadataOfAnUnknownStore_isAbsent() {
        createInput();
        startTable(StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        awaitState(State.RUNNING);

        assertThat(streams.queryMetadataForKey("other", "k", new StringSerializer()))
                .isNull();
        assertThat(streams.streamsMetadataForStore("other")).isEmpty();
        assertThat(streams.queryMetadataForKey("rows", "k", new StringSerializer()))
                .isNotNull();
    }

    @Test
    void storeAfterClose_throwsIllegalStateException() {
        createInput();
        startTable(StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        streams.close();

        assertThatIllegalStateException().isThrownBy(() -> streams.store(ROWS));
    }
}
