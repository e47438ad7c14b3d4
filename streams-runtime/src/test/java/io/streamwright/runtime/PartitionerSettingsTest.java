package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.control.Partitioning;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.loop.Clock;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.common.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The producer's partitioner settings apply to the records of tasks. */
final class PartitionerSettingsTest {
    private static final int HASHED = KeyPartitioner.partition("a".getBytes(UTF_8), 3);
    private static final int SHIFTED = (HASHED + 1) % 3;
    private static final String[] CUSTOM = {"partitioner.class", Shifting.class.getName(), "shift", "1"};

    private AppHarness harness;

    @BeforeEach
    void createTopics(@TempDir Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "out", "chosen").forEach(topic -> harness.createTopic(topic, 3));
        harness.write("in", "x", "a");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "producer."})
    void partitionerClass_placesOutputAndState_andQueriesFollowIt(String prefix) throws Exception {
        String[] settings = {prefix + "partitioner.class", Shifting.class.getName(), prefix + "shift", "1"};
        harness.runToEnd(counts(), settings);
        harness.write("in", "y", "a");
        try (var app = harness.app(counts(), harness.settings(settings))) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

            assertThat(app.<String, Long>routedStore("counts").get("a")).isEqualTo(2);
        }
        assertThat(partitionsOf("out")).containsOnly(SHIFTED);
        assertThat(partitionsOf("app-counts-changelog")).containsOnly(SHIFTED);
        assertThat(partitionsOf("chosen")).containsOnly(HASHED);
        assertThat(new DeploymentTopic(harness.log(), "app")
                        .read()
                        .deployment()
                        .descriptions()
                        .get("counts")
                        .partitioning())
                .as("a rescale must ask for the partitioner")
                .map(Partitioning::owner)
                .contains(Partitioning.Owner.UNKNOWN);
    }

    @Test
    void stateOfAReleaseThatIgnoredTheClass_keepsItsPartitions_untilTheChangeIsAccepted() throws Exception {
        harness.runToEnd(counts());
        new DeploymentWriter(new DeploymentTopic(harness.log(), "app"), Clock.system())
                .update(recorded ->
                        recorded.withTopics(recorded.topics().orElseThrow().ignoringPartitioner(true)));
        harness.runToEnd(counts()); // a run without the setting does not move the rows

        for (int run = 0; run < 2; run++) {
            harness.write("in", "y", "a");
            harness.runToEnd(counts(), CUSTOM);
        }
        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@0", "a=3@0");
        assertThat(partitionsOf("out")).containsOnly(HASHED);

        harness.runToEnd(
                counts(),
                ObjectArrays.concat(
                        CUSTOM,
                        new String[] {StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "partitioner.class"},
                        String.class));
        harness.write("in", "y", "a");
        harness.runToEnd(counts(), CUSTOM);
        assertThat(partitionsOf("out")).contains(SHIFTED);
    }

    @Test
    void ignoredKeys_spreadTheOutput_butNotTheState() throws Exception {
        harness.write("in", Collections.nCopies(2_000, "a").toArray(String[]::new));

        harness.runToEnd(counts(), "partitioner.ignore.keys", "true", "statestore.cache.max.bytes", "0");

        assertThat(partitionsOf("out")).containsOnly(0, 1, 2);
        assertThat(partitionsOf("app-counts-changelog")).containsOnly(HASHED);
    }

    private List<Integer> partitionsOf(String topic) {
        return harness.readBytes(topic).stream().map(ConsumerRecord::partition).toList();
    }

    private static Topology counts() {
        var builder = new StreamsBuilder();
        KStream<String, String> counts = builder.<String, String>stream("in")
                .groupBy((key, value) -> value)
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> Long.toString(count));
        counts.to("out");
        counts.to("chosen", Produced.streamPartitioner((topic, key, value, count) -> Optional.of(Set.of(HASHED))));
        return builder.build();
    }

    /** Chooses a partition at a configured distance from that of the hash. */
    public static final class Shifting implements Partitioner {
        private int shift;

        @Override
        public void configure(Map<String, ?> settings) {
            shift = Integer.parseInt((String) settings.get("shift"));
        }

        @Override
        public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] bytes, Cluster cluster) {
            int count = cluster.availablePartitionsForTopic(topic).size();
            return (KeyPartitioner.partition(keyBytes, count) + shift) % count;
        }

        @Override
        public void close() {}
    }
}
