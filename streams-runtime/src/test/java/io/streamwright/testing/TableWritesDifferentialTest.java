package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.streamwright.dsl.fixture.KafkaWrittenTopologies;
import io.streamwright.dsl.fixture.WrittenTopologies;
import io.streamwright.testing.DriverComparison.Seen;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The writes of processors to the stores of tables are forwarded as in Kafka Streams, and also without a cache. */
@Tag("slow")
final class TableWritesDifferentialTest {
    private static final List<String> VALUES = List.of("a", "b", "delete", "null", "absent", "all");

    static Set<String> topologies() {
        return Sets.difference(WrittenTopologies.all().keySet(), uncachedTopologies());
    }

    static Set<String> uncachedTopologies() {
        return ImmutableSet.of("caching disabled", "versions");
    }

    @ParameterizedTest
    @MethodSource("topologies")
    void withCache_allRecordsEqualThoseOfKafkaStreams(String topology, @TempDir Path directory) {
        DriverComparison comparison = comparison(topology, directory, "10485760");
        Seen expected = comparison.theirs(input(topology));

        Seen seen = comparison.ours(input(topology));

        assertThat(seen.records).containsKey("out1").containsOnlyKeys(expected.records.keySet());
        expected.records.forEach((topic, records) ->
                assertThat(seen.records.get(topic)).as(topic).containsExactlyElementsOf(records));
    }

    @ParameterizedTest
    @ValueSource(strings = {"source table", "cogroup", "time windows", "punctuator"})
    void cacheSizeZero_onlyOurStreamAndCountHaveTheWrites(String topology, @TempDir Path directory) {
        DriverComparison comparison = comparison(topology, directory, "0");
        Seen theirs = comparison.theirs(input(topology));

        Seen ours = comparison.ours(input(topology));

        assertAddsWrites(ours, theirs);
        String rows = "<" + ours.stores.get("rows").size() + ",";
        assertThat(ours.stores.get("count").get("all")).startsWith(rows);
        assertThat(theirs.stores.get("count").get("all")).doesNotStartWith(rows);
    }

    @ParameterizedTest
    @MethodSource("uncachedTopologies")
    void tableHasNoCache_onlyOurStreamHasTheWrites(String topology, @TempDir Path directory) {
        DriverComparison comparison = comparison(topology, directory, "10485760");
        Seen theirs = comparison.theirs(input(topology));

        Seen ours = comparison.ours(input(topology));

        assertAddsWrites(ours, theirs);
        theirs.records.forEach((topic, records) ->
                assertThat(ours.records.get(topic)).as(topic).containsSubsequence(records));
    }

    private static void assertAddsWrites(Seen ours, Seen theirs) {
        assertThat(ours.records.get("out1"))
                .containsSubsequence(theirs.records.get("out1"))
                .hasSizeGreaterThan(theirs.records.get("out1").size());
    }

    private static DriverComparison comparison(String topology, Path directory, String cacheBytes) {
        return new DriverComparison(
                WrittenTopologies.all().get(topology),
                KafkaWrittenTopologies.all().get(topology),
                directory,
                cacheBytes);
    }

    private static List<ProducerRecord<String, String>> input(String topology) {
        var random = new Random(topology.hashCode());
        // Only Kafka Streams gives a final result the headers of the record that closes its window.
        boolean hasHeaders = !topology.equals("final results");
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (long timestamp = 0; timestamp < 400; timestamp += 7) {
            records.add(new ProducerRecord<>(
                    "in" + (1 + random.nextInt(3)),
                    null,
                    timestamp,
                    "k" + random.nextInt(3),
                    VALUES.get(random.nextInt(VALUES.size())),
                    hasHeaders ? new RecordHeaders().add("h", new byte[] {(byte) ('0' + random.nextInt(10))}) : null));
        }
        return records;
    }
}
