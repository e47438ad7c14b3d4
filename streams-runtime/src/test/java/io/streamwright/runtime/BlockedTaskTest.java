package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A task that blocks its worker holds up the worker's other tasks only until that counts as a hang. */
@Tag("slow")
final class BlockedTaskTest extends StandstillFixture {

    private final String other = id + "-other";
    private final String output = id + "-out";
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Materialized<String, Long, KeyValueStore<Bytes, byte[]>> slowCounts = Materialized.as("slow");
    private final Gate gate = new Gate();
    private final AtomicBoolean isBlocked = new AtomicBoolean();

    @ParameterizedTest
    @EnumSource
    void taskBlocks_otherTaskOfItsWorkerGoesOn_andEachRecordCountsOnce(Place place) throws Exception {
        connect("memory:" + id);
        try (StreamsApp app = app(blockingIn(place), "disk", "max.poll.interval.ms", "500");
                gate) {
            checkIsolation(app);
        }
    }

    @Test
    @Tag("broker")
    void taskBlocksOnKafka_otherTaskOfItsWorkerGoesOn_andEachRecordCountsOnce() throws Exception {
        connect(LogKind.KAFKA);
        try (StreamsApp app = app(blockingIn(Place.COMMIT), "disk", "max.poll.interval.ms", "1000");
                gate) {
            checkIsolation(app);
        }
    }

    @Test
    void taskHasRecovered_itsExtraWorkerEnds() throws Exception {
        connect("memory:" + id);
        try (StreamsApp app = app(blockingIn(Place.RECORD), "disk", "max.poll.interval.ms", "200");
                gate) {
            checkIsolation(app);

            soon().until(() -> app.metadataForLocalThreads().size() == 1);
            harness.write(input, "slow", "1");
            awaitCount("slow=2@0");
        }
    }

    @Test
    void secondTaskBlocksWhileItMoves_thirdGoesOn() throws Exception {
        connect("memory:" + id);
        harness.createTopic("second", 1);
        builder.stream("second").process(() -> new Processor<Object, Object, Void, Void>() {
            @Override
            public void process(Record<Object, Object> record) {}

            @Override
            public void close() {
                if (isBlocked.get()) {
                    gate.pass();
                }
            }
        });
        try (StreamsApp app = app(blockingIn(Place.COMMIT), "disk", "max.poll.interval.ms", "500");
                gate) {
            checkIsolation(app);
        }
    }

    @Test
    void taskWithAnUnloggedStoreHasRecovered_keepsItsRows() throws Exception {
        connect("memory:" + id);
        slowCounts.withStoreType(Materialized.StoreType.IN_MEMORY).withLoggingDisabled();
        try (StreamsApp app = app(blockingIn(Place.RECORD), "disk", "max.poll.interval.ms", "200");
                gate) {
            checkIsolation(app);

            soon().during(Duration.ofSeconds(4))
                    .until(() -> app.metadataForLocalThreads().size() > 1);
            harness.write(input, "slow", "1");
            awaitCount("slow=2@0");
        }
    }

    private void checkIsolation(StreamsApp app) throws InterruptedException {
        harness.write(other, "fast", "1");
        harness.write(input, "slow", "1");
        app.start();
        soon().untilTrue(isBlocked);

        harness.write(other, "fast", "1");
        awaitCount("fast=2@0");
        gate.release();

        awaitCount("slow=1@0");
        awaitCaughtUp(app);
        assertThat(harness.read(output)).doesNotHaveDuplicates().isSubsetOf("fast=1@0", "fast=2@0", "slow=1@0");
        assertThat(app.failure()).isEmpty();
    }

    private void awaitCount(String count) {
        soon().pollInterval(Duration.ofMillis(200))
                .until(() -> harness.read(output).contains(count));
    }

    private Topology blockingIn(Place place) {
        harness.createTopic(other, 1);
        harness.createTopic(output, 1);
        builder.<String, String>stream(input)
                .processValues(() -> new Blocking(place))
                .groupByKey()
                .count(slowCounts)
                .toStream()
                .peek((key, count) -> blockIf(place == Place.COMMIT))
                .mapValues(count -> count.toString())
                .to(output);
        builder.stream(other)
                .groupByKey()
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to(output);
        return builder.build();
    }

    private void blockIf(boolean blocks) {
        if (blocks) {
            isBlocked.set(true);
            gate.pass();
        }
    }

    enum Place {
        INIT,
        RECORD,
        PUNCTUATION,
        COMMIT
    }

    private final class Blocking extends ContextualFixedKeyProcessor<String, String, String> {
        private final Place place;

        Blocking(Place place) {
            this.place = place;
        }

        @Override
        public void init(FixedKeyProcessorContext<String, String> context) {
            super.init(context);
            blockIf(place == Place.INIT);
            context.schedule(
                    Duration.ofMillis(100),
                    PunctuationType.WALL_CLOCK_TIME,
                    time -> blockIf(place == Place.PUNCTUATION));
        }

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            blockIf(place == Place.RECORD);
            context().forward(record);
        }
    }
}
