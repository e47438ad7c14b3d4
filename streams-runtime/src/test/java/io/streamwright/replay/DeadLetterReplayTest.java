package io.streamwright.replay;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Named;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records that an application has skipped are replayed once its bug is fixed. */
final class DeadLetterReplayTest {
    private static final String[] SKIPPING = {
        "errors.dead.letter.queue.topic.name",
        "dead",
        "processing.exception.handler",
        LogAndContinueProcessingExceptionHandler.class.getName()
    };

    private AppHarness harness;
    private DeadLetterQueue queue;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "out", "dead").forEach(topic -> harness.createTopic(topic, 2));
        queue = DeadLetterQueue.of(harness.settings(SKIPPING));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void replayIsInterruptedAndRepeatedWithAnotherFilter_eachRecordComesOutOnce() throws InterruptedException {
        int count = LongRuns.choose(1_200, 10_000);
        harness.write(
                "in",
                IntStream.range(0, count)
                        .mapToObj(number -> new ProducerRecord<>("in", null, (long) number, "k" + number, "v"))
                        .toList());
        List<String> input = harness.read("in");
        harness.runToEnd(failingIn("price"), SKIPPING);

        assertThat(queue.replay(deadLetter -> deadLetter.record().timestamp() < 100))
                .isEqualTo(100);
        assertThatThrownBy(() -> queue.withProgress(line -> {
                            throw new IllegalStateException("killed");
                        })
                        .replay(any -> true))
                .hasMessage("killed");
        assertThat(queue.replay(any -> true)).isEqualTo(count - 1_100);
        assertThat(queue.replay(any -> true)).isZero();
        harness.runToEnd(failingIn(), SKIPPING);

        assertThat(harness.read("out").stream().sorted())
                .isEqualTo(input.stream().sorted().toList());
        assertThat(harness.readBytes("out")).allMatch(record -> record.headers().toArray().length == 0);
    }

    @Test
    void recordFailsInTwoBranches_isReplayedOnce_andAgainIfItFailsAgain() throws InterruptedException {
        String[] bySteps = ObjectArrays.concat(SKIPPING, new String[] {"errors.skip.scope", "step"}, String.class);
        harness.write("in", "ann", "tea");
        harness.runToEnd(failingIn("price", "stock"), bySteps);
        assertThat(queue.replay(any -> true)).isOne();

        harness.runToEnd(failingIn("stock"), bySteps);

        assertThat(statuses()).containsExactly("price REPLAYED", "stock REPLAYED", "stock WAITING");
    }

    @Test
    void recordFailsAfterAnOutput_replayWritesItOnce() throws InterruptedException {
        harness.write("in", "ann", "tea");
        harness.runToEnd(failingIn("stock"), SKIPPING);
        assertThat(harness.read("out")).isEmpty();

        assertThat(queue.replay(any -> true)).isOne();
        harness.runToEnd(failingIn(), SKIPPING);

        assertThat(harness.read("out")).hasSize(1);
    }

    @Test
    void taskFailsOnARecord_itIsNotReplayed() {
        harness.write("in", "ann", "tea");
        try (StreamsApp app =
                harness.app(failingIn("price"), harness.settings("errors.dead.letter.queue.topic.name", "dead"))) {
            app.start();
            AppHarness.awaitFailure(app);
        }

        assertThat(queue.replay(any -> true)).isZero();
        assertThat(statuses()).containsExactly("price NOT_SKIPPED");
    }

    @Test
    void applicationIdIsMistyped_nothingIsReplayed() throws InterruptedException {
        harness.write("in", "ann", "tea");
        harness.runToEnd(failingIn("price"), SKIPPING);
        var other = DeadLetterQueue.of(
                harness.settings("application.id", "ap", "errors.dead.letter.queue.topic.name", "dead"));

        assertThatThrownBy(() -> other.replay(any -> true)).hasMessageContaining("application ap does not read");

        assertThat(harness.read("in")).hasSize(1);
    }

    private List<String> statuses() {
        List<String> all = new ArrayList<>();
        queue.forEach(deadLetter -> all.add(deadLetter.operator() + " " + deadLetter.status()));
        return all;
    }

    private static Topology failingIn(String... operators) {
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream("in");
        input.peek((key, value) -> checkState(!List.of(operators).contains("price")), Named.as("price"))
                .to("out");
        input.foreach((key, value) -> checkState(!List.of(operators).contains("stock")), Named.as("stock"));
        return builder.build();
    }
}
