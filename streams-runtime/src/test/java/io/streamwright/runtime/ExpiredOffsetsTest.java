package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.KStream;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleting a group leaves the broker in the same state as the expiry of its offsets, which takes at least a minute. */
@Tag("broker")
final class ExpiredOffsetsTest extends RestoreFixture {
    private final String output = id + "-out";

    @BeforeEach
    void threeRecords() {
        connect(LogKind.KAFKA);
        writeOnes(3);
    }

    @Test
    void statefulApplication_isRefusedOnAnyDisk_andContinuesOnceOffsetsAreSet() throws Exception {
        run(sum(), "old");
        expire(id);
        writeOnes(1);

        assertRefused(sum(), "old", input + "-0=4");
        assertRefused(sum(), "empty", "has written " + changelog);

        try (Admin admin = admin()) {
            admin.alterConsumerGroupOffsets(id, Map.of(new TopicPartition(input, 0), new OffsetAndMetadata(4)))
                    .all()
                    .get();
        }
        assertThat(run(sum(), "old")).isEqualTo(Map.of("a", "4"));
    }

    @Test
    void resetAfterExpiry_processesEachRecordOnce_evenOnADiskThatWasNotCleaned() throws Exception {
        run(sum(), "old");
        expire(id);

        ApplicationReset.of(settings("elsewhere"))
                .reading(Set.of(input), StartingPoint.earliest())
                .run();

        assertThat(run(sum(), "old")).isEqualTo(Map.of("a", "3"));
    }

    @Test
    void statelessApplication_isRefusedUntilItsInputIsRecreated() throws Exception {
        Topology copy = copy(UnaryOperator.identity());
        process(copy);
        expire(id);
        assertRefused(copy, "old", input + "-0=4");
        assertRefused(copy, "empty", "says that it has committed some");

        harness.log().topics().delete(input);
        connect(LogKind.KAFKA);
        writeOnes(1);
        process(copy);

        assertThat(harness.read(output)).hasSize(4);
        app(copy, "old").cleanUp();
        assertThat(directory.resolve("old").resolve(id)).doesNotExist();
    }

    @Test
    void statelessApplicationIsResetAfterExpiry_readsItsInputAgain() throws Exception {
        Topology copy = copy(UnaryOperator.identity());
        process(copy);
        expire(id);

        ApplicationReset.of(settings("old"))
                .reading(Set.of(input), StartingPoint.earliest())
                .run();
        process(copy);

        assertThat(harness.read(output)).hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statelessApplicationWouldRepeatNothing_startsOnAnotherDisk(boolean isEmptied) throws Exception {
        Topology copy = copy(UnaryOperator.identity());
        process(copy);
        expire(id);
        var settings = settings("empty");
        if (isEmptied) {
            var only = new TopicPartition(input, 0);
            harness.log().topics().deleteRecordsBefore(harness.log().topics().endOffsets(Set.of(only)));
        } else {
            settings.put("auto.offset.reset", "latest");
        }

        try (StreamsApp app = harness.app(copy, settings)) {
            app.start();
            awaitCaughtUp(app);
        }

        assertThat(harness.read(output)).hasSize(3);
    }

    @Test
    void statelessApplicationHasNeverCommitted_startsOnAnotherDisk() throws Exception {
        Topology copy = copy(UnaryOperator.identity());
        try (StreamsApp paused = app(copy, "empty")) {
            paused.pause();
            paused.start();
        }

        process(copy);

        assertThat(harness.read(output)).hasSize(3);
    }

    @Test
    void statelessApplicationWithARepartitionTopic_isRefusedOnAnEmptyDisk() throws Exception {
        Topology copy = copy(KStream::repartition);
        process(copy);
        expire(id);

        assertRefused(copy, "empty", "-repartition-0");
    }

    @Test
    void idleInputOfARunningApplication_isProtectedByItsSubscription() throws Exception {
        try (StreamsApp app = app(sum(), "disk");
                Admin admin = admin()) {
            app.start();
            awaitCaughtUp(app);

            // The coordinator applies the same condition to expiry.
            assertThatThrownBy(() -> admin.deleteConsumerGroupOffsets(id, Set.of(new TopicPartition(input, 0)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        }
    }

    @Test
    void changelogWithOnlyAbortedRecords_isAFirstStart() throws Exception {
        harness.createTopic(changelog.topic(), 1);
        try (TransactionalWriter crashed =
                harness.log().openWriter(new WriterOptions(id + "-0_0", AppHarness.LONG, AppHarness.LONG))) {
            leaveTransactionOpen(crashed, changelog);
            crashed.abort().join();
        }

        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "3"));
    }

    @Test
    void writerPosition_outlivesItsOffset_butNotItsTopic() throws Exception {
        try (TopicWriter<String, String> writer = writer(id)) {
            writer.commit("line 1");
            writer.commit("line 2");
            expire(id);
            assertThat(writer.committedPosition()).contains("line 2");
        }
        try (TopicWriter<String, String> writer = writer(id);
                TopicWriter<String, String> other = writer(id + "-other")) {
            assertThat(writer.committedPosition()).contains("line 2");
            assertThat(other.committedPosition()).isEmpty();
        }

        harness.log().topics().delete(input);
        connect(LogKind.KAFKA);

        try (TopicWriter<String, String> writer = writer(id)) {
            assertThat(writer.committedPosition()).isEmpty();
        }
    }

    private TopicWriter<String, String> writer(String name) {
        return TopicWriter.open(harness.log(), input, new StringSerializer(), new StringSerializer(), name);
    }

    private Topology copy(UnaryOperator<KStream<String, String>> step) {
        harness.createTopic(output, 1);
        StreamsBuilder builder = new StreamsBuilder();
        step.apply(builder.stream(input)).to(output);
        return builder.build();
    }

    private void process(Topology topology) throws InterruptedException {
        try (StreamsApp app = app(topology, "old")) {
            app.start();
            awaitCaughtUp(app);
        }
    }

    private void expire(String group) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteConsumerGroups(Set.of(group)).all().get();
        }
    }

    private void assertRefused(Topology topology, String disk, String evidence) {
        try (StreamsApp app = app(topology, disk)) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(StreamsException.class)
                    .hasMessageContainingAll(input + "-0", "offsets.retention.minutes", evidence);
            assertThat(app.state()).isEqualTo(StreamsApp.State.ERROR);
        }
    }
}
