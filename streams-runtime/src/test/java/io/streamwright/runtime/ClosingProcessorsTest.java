package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimestampedKeyValueStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a processor does in {@code close()} commits if its task ends cleanly, and only then. */
final class ClosingProcessorsTest {
    private static final String[] NO_COMMITS = {"commit.interval.ms", "600000", "transaction.timeout.ms", "900000"};

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> input = builder.stream("in");
    private final AtomicInteger received = new AtomicInteger();

    @TempDir
    Path directory;

    private AppHarness harness;

    @BeforeEach
    void writeInput() {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write("in", "a", "1", "a", "2");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void inputIsCommittedAlready_batchPassesACacheAndAnotherBatchOnce() throws InterruptedException {
        input.processValues(Batch::new)
                .toTable(Materialized.as("latest"))
                .toStream()
                .processValues(Batch::new)
                .to("out");
        Topology topology = builder.build();

        harness.runToEnd(topology);
        harness.runToEnd(topology);

        assertThat(harness.read("out")).containsExactly("a=2@1");
    }

    @Test
    void inputIsUncommitted_batchCommitsWithIt() throws InterruptedException {
        input.processValues(Batch::new).to("out");
        Topology topology = builder.build();

        try (StreamsApp app = harness.app(topology, harness.settings(NO_COMMITS))) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 2);
        }
        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
        harness.runToEnd(topology);

        assertThat(received).hasValue(2);
    }

    @Test
    void taskMovesToAnotherThread_batchCommits() throws InterruptedException {
        harness.createTopic("other", 1);
        harness.write("other", "b", "3");
        input.processValues(Batch::new).to("out");
        builder.<String, String>stream("other").processValues(Batch::new).to("out");

        try (StreamsApp app = harness.app(builder.build(), harness.settings("num.stream.threads", "2"))) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.removeStreamThread()).isPresent();

            await().atMost(AppHarness.LONG).until(() -> !harness.read("out").isEmpty());
        }

        assertThat(harness.read("out")).containsExactlyInAnyOrder("a=1@0", "a=2@1", "b=3@0");
    }

    @Test
    void closeThrowsWithinItsBatch_inputIsProcessedAgain() throws InterruptedException {
        var fails = new AtomicBoolean(true);
        input.processValues(Batch::new)
                .peek((key, value) -> {
                    if (value.equals("2") && fails.getAndSet(false)) {
                        throw new IllegalStateException("once");
                    }
                })
                .to("out");
        Topology topology = builder.build();

        try (StreamsApp app = harness.app(topology, harness.settings(NO_COMMITS))) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 2);
        }
        assertThat(harness.read("out")).isEmpty();
        harness.runToEnd(topology);

        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
    }

    @Test
    void taskRewinds_batchOfTheAbortedTransactionIsDropped() throws InterruptedException {
        var fails = new AtomicBoolean(true);
        input.peek((key, value) -> {
                    if (value.equals("2") && fails.getAndSet(false)) {
                        throw new IllegalStateException("once");
                    }
                })
                .processValues(Batch::new)
                .to("out");

        try (StreamsApp app = harness.app(builder.build(), harness.settings(NO_COMMITS))) {
            app.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 3);
        }

        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
    }

    @Test
    void closeDeletesARowOfATable_updateReachesAProcessorThatClosedEarlier() throws InterruptedException {
        KTable<String, String> latest = input.toTable(Materialized.as("latest"));
        latest.toStream()
                .filter((key, value) -> value == null)
                .processValues(Batch::new)
                .to("out");
        latest.toStream()
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {}

                            @Override
                            public void close() {
                                context()
                                        .<TimestampedKeyValueStore<String, String>>getStateStore("latest")
                                        .delete("a");
                            }
                        },
                        "latest");

        harness.runToEnd(builder.build());

        assertThat(harness.read("out")).singleElement().asString().startsWith("a=null");
    }

    /** Keeps all records until it is closed. */
    private final class Batch extends ContextualFixedKeyProcessor<String, String, String> {
        private final List<FixedKeyRecord<String, String>> records = new ArrayList<>();

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            records.add(record);
            received.incrementAndGet();
        }

        @Override
        public void close() {
            records.forEach(context()::forward);
        }
    }
}
