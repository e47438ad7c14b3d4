package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.TaskMetadata;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics begin to match a regular expression while instances run, and are read like the others. */
@Tag("broker")
final class MatchingTopicsOnKafkaTest {
    private static final String ID = "matching";

    @TempDir
    Path directory;

    private AppHarness harness;

    @BeforeEach
    void openLog() {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.createTopic("matching-1", 2);
        harness.createTopic(ID + "-out", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    private static Topology copying() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(Pattern.compile("MATCHING-\\d", Pattern.CASE_INSENSITIVE))
                .to(ID + "-out");
        return builder.build();
    }

    private StreamsApp start(String instance) {
        StreamsApp app = new StreamsApp(
                copying(),
                harness.settings(
                        StreamsConfig.APPLICATION_ID_CONFIG,
                        ID,
                        StreamsConfig.CLIENT_ID_CONFIG,
                        instance,
                        StreamsConfig.STATE_DIR_CONFIG,
                        directory.resolve(instance).toString(),
                        StreamsConfig.consumerPrefix("heartbeat.interval.ms"),
                        "200",
                        "metadata.max.age.ms",
                        "200"));
        app.start();
        return app;
    }

    /** Returns which partitions the tasks of some instances read, each as {@code task topic-partition}. */
    private static Set<String> inputs(StreamsApp... apps) {
        return Set.of(apps).stream()
                .flatMap(app -> app.metadataForLocalThreads().stream())
                .flatMap(thread -> thread.activeTasks().stream())
                .flatMap(MatchingTopicsOnKafkaTest::inputs)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<String> inputs(TaskMetadata task) {
        return task.topicPartitions().stream().map(partition -> task.taskId() + " " + partition);
    }

    @Test
    void topicThatBeginsToMatch_isTakenUpByAllInstances() throws InterruptedException {
        try (StreamsApp first = start("first");
                StreamsApp second = start("second")) {
            await().atMost(AppHarness.LONG)
                    .until(() -> inputs(first).size() == 1 && inputs(second).size() == 1);
            harness.write("matching-1", "a", "1", "b", "1");

            harness.createTopic("matching-2", 3);
            harness.write("matching-2", "a", "2", "b", "2", "c", "2", "d", "2");

            await().atMost(AppHarness.LONG)
                    .untilAsserted(() -> assertThat(inputs(first, second))
                            .containsExactly(
                                    "0_0 matching-1-0",
                                    "0_0 matching-2-0",
                                    "0_1 matching-1-1",
                                    "0_1 matching-2-1",
                                    "0_2 matching-2-2"));
            assertThat(first.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(second.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(harness.read(ID + "-out"))
                    .containsExactlyInAnyOrder("a=1@0", "b=1@1", "a=2@0", "b=2@1", "c=2@2", "d=2@3");
        }
    }
}
