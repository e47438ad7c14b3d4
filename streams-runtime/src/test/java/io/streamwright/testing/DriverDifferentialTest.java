package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.dsl.fixture.CogroupTopologies;
import io.streamwright.dsl.fixture.ForeignKeyTopologies;
import io.streamwright.dsl.fixture.SessionTopologies;
import io.streamwright.dsl.fixture.StreamJoinTopologies;
import io.streamwright.dsl.fixture.SuppressTopologies;
import io.streamwright.dsl.fixture.Topologies;
import io.streamwright.dsl.fixture.WindowTopologies;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.testing.DriverComparison.Seen;
import io.streamwright.topology.StoreNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every fixture has the same output, changelogs and stores here as in the test driver of Kafka Streams. All run with
 * plain settings, and a {@link QuickShare} with each of the four variations.
 */
@Tag("slow")
final class DriverDifferentialTest {
    private static final int RECORDS = 60;
    private static final long SEED = LongRuns.seed(11);

    /**
     * Writes to the console alone; or differs on purpose: final results have no headers here, a store that was given without
     * timestamps shows them all the same, and groups below a suppression subtract what was added to them; or two records of one
     * time come through two topics, in any order.
     */
    private static final Set<String> LEFT_OUT = Set.of(
            "print",
            "results of closed windows",
            "results of closed hopping windows",
            "results of closed sliding windows",
            "results of closed sessions",
            "windowed aggregate without caching",
            "groups below a suppression",
            "cogroup of streams that share a change of keys");

    /**
     * Topologies that read a table's store as one without headers, that limit a buffer by bytes (Kafka Streams counts
     * headers), or that supply join stores (whose changelogs always have headers in Kafka Streams).
     */
    private static final Set<String> LEFT_OUT_WITH_HEADERS = Set.of(
            "global tables in stores",
            "sessions looked up by hand",
            "suppressed table with a limit of bytes",
            "stream self joins with names",
            "stream self joins in given stores");

    /** Results differ on purpose in their timestamps where rows are out of order; {@link ForeignKeyJoinDifferentialTest} says how. */
    private static final Set<String> IN_ORDER = Stream.concat(
                    ForeignKeyTopologies.all().keySet().stream(),
                    Stream.of("versioned foreign-key joins", "foreign-key join of transformed tables"))
            .collect(Collectors.toUnmodifiableSet());

    /** Their stores also hold the windows that the other side of the join has not closed. */
    private static final Set<String> RETAINING_WINDOWS =
            Set.of("joined sliding windows", "joined sessions", "suppressed join of windows");

    /** The results of Kafka Streams with caching off, by topology. Two tests compare with them. */
    private static final Map<String, Seen> UNCACHED_RESULTS = new HashMap<>();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    static Stream<String> topologies() {
        return Topologies.all().keySet().stream().filter(name -> !LEFT_OUT.contains(name));
    }

    /** With caching off, each first aggregate has an old value there, which was never added to a group. */
    static Stream<String> topologiesWithoutCaching() {
        return topologies().filter(name -> !name.equals("grouped table of a cogroup"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("topologiesWithoutCaching")
    void topologyWithoutCaching_behavesAsInKafkaStreams(String topology) {
        compareWithUncached(new DriverComparison(topology, directory, "0", "none"), topology);
    }

    /**
     * With caching on, tables that one record changes meet at other rows here (docs/from-kafka-streams/differences.md says why), and the cache
     * of Kafka Streams shows windows that its store has expired: so stores below suppressions are not compared.
     */
    static Stream<String> topologiesWithCaching() {
        Set<String> windowed = new HashSet<>(WindowTopologies.all().keySet());
        CogroupTopologies.all().keySet().stream()
                .filter(name -> name.contains("windowed"))
                .forEach(windowed::add);
        return topologies().filter(name -> !name.equals("table join of one stream") && !windowed.contains(name));
    }

    static Stream<String> shareWithCaching() {
        return share(0, topologiesWithCaching());
    }

    private static Stream<String> share(int variation, Stream<String> suitable) {
        return QuickShare.of(topologies().sorted(), variation, 8).filter(suitable.toList()::contains);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("shareWithCaching")
    void topologyWithCaching_behavesAsInKafkaStreams(String topology) {
        compare(topology, "10485760", "none");
    }

    static Stream<String> topologiesWithHeaders() {
        return share(1, topologiesWithoutCaching()).filter(name -> !LEFT_OUT_WITH_HEADERS.contains(name));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("topologiesWithHeaders")
    void topologyWithoutCachingInStoresWithHeaders_behavesAsInKafkaStreams(String topology) {
        compare(new DriverComparison(topology, directory, "0", "none").withHeaders(), topology);
    }

    static Stream<String> topologiesWithHeadersAndCaching() {
        return share(2, topologiesWithCaching()).filter(name -> !LEFT_OUT_WITH_HEADERS.contains(name));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("topologiesWithHeadersAndCaching")
    void topologyWithCachingInStoresWithHeaders_behavesAsInKafkaStreams(String topology) {
        compare(new DriverComparison(topology, directory, "10485760", "none").withHeaders(), topology);
    }

    /** Topologies with state, all of it logged: a store without a changelog does lose changes in a crash. */
    static Stream<String> topologiesWithChangelogs() {
        return share(3, topologiesWithoutCaching()).filter(name -> {
            StreamsBuilder builder = new StreamsBuilder();
            Topologies.all().get(name).accept(builder);
            Collection<StoreNode> stores =
                    builder.build().graph().blueprint().stores().values();
            return !stores.isEmpty()
                    && stores.stream().allMatch(store -> store.builder().loggingEnabled());
        });
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("topologiesWithChangelogs")
    void evictionAndACrashBeforeWriteBehind_changeNothing(String topology) {
        compareWithUncached(new DriverComparison(topology, directory, "0", "none").withEvictionAndCrash(), topology);
    }

    static Stream<String> streamJoins() {
        return StreamJoinTopologies.all().keySet().stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("streamJoins")
    void optimizedStreamJoin_behavesAsInKafkaStreams(String topology) {
        compare(topology, "0", "all");
    }

    private static void compareWithUncached(DriverComparison comparison, String topology) {
        compare(
                comparison,
                topology,
                UNCACHED_RESULTS.computeIfAbsent(topology, name -> comparison.theirs(input(name))));
    }

    private void compare(String topology, String cacheBytes, String optimization) {
        compare(new DriverComparison(topology, directory, cacheBytes, optimization), topology);
    }

    private static void compare(DriverComparison comparison, String topology) {
        compare(comparison, topology, comparison.theirs(input(topology)));
    }

    private static void compare(DriverComparison comparison, String topology, Seen expected) {
        Seen seen = comparison.ours(input(topology));

        if (topology.equals("versioned table joins in stores")) {
            // An update that reaches both sides of a join has its result twice in Kafka Streams.
            expected.records.compute(
                    "out2", (topic, records) -> records.stream().distinct().toList());
        }
        assertThat(seen.records).isEqualTo(expected.records);
        assertThat(seen.changelogs).isEqualTo(expected.changelogs);
        if (!comparison.isCached() || !SuppressTopologies.all().containsKey(topology)) {
            if (RETAINING_WINDOWS.contains(topology)) {
                expected.stores.forEach(
                        (store, rows) -> seen.stores.get(store).keySet().retainAll(rows.keySet()));
            }
            assertThat(seen.stores).isEqualTo(expected.stores);
        }
        assertThat(seen.refused).isEqualTo(expected.refused);
    }

    /**
     * Generates input with few keys, null keys, tombstones, disorder and topics that not every topology reads. Sessions
     * get no headers, because Kafka Streams forwards them only with caching.
     *
     * <p>For stream joins, a record without a key is never the newest, because it advances time only in Kafka Streams.
     * The last records close all their windows.
     */
    private static List<ProducerRecord<String, String>> input(String topology) {
        boolean ofStreamJoins = StreamJoinTopologies.all().containsKey(topology);
        int lateMs = IN_ORDER.contains(topology) ? 1 : 50;
        boolean withHeaders = !SessionTopologies.all().containsKey(topology)
                && !topology.equals("suppressed sessions")
                && !topology.startsWith("windowed cogroup in sessions");
        Random random = new Random(SEED);
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int index = 0; index < RECORDS; index++) {
            String key = random.nextInt(12) == 0 ? null : "k" + random.nextInt(4);
            String value =
                    List.of("a", "ab", "b", "bc", "cd", "del", "x y", "d").get(random.nextInt(8))
                            + (random.nextBoolean() ? "" : String.valueOf(random.nextInt(3)));
            RecordHeaders headers = new RecordHeaders();
            for (int header = random.nextInt(3); withHeaders && header > 0; header--) {
                headers.add("h" + header, String.valueOf(index).getBytes(StandardCharsets.UTF_8));
            }
            long timestamp = Math.max(0, index * 10L - random.nextInt(lateMs));
            if (ofStreamJoins && key == null) {
                timestamp = Math.max(0, timestamp - 60);
            }
            records.add(new ProducerRecord<>("in" + (1 + random.nextInt(3)), null, timestamp, key, value, headers));
        }
        for (long index = 1; ofStreamJoins && index <= 4; index++) {
            records.add(new ProducerRecord<>("in" + (1 + index % 2), null, RECORDS * 10L + index * 1000, "k0", "end"));
        }
        return records;
    }
}
