package io.streamwright.log.kafka.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import io.streamwright.StoreQueryParameters;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;

/** Compares the outputs, changelogs and stores of {@link Orders} with a batch computation over its inputs. Confined to one thread. */
final class OrdersJudge {
    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(4);
    /** Standbys and global stores follow their topics without telling the cluster. */
    private static final Duration STORE_LIMIT = Duration.ofSeconds(90);

    private static final int SHOWN_ROWS = 3;

    private final Orders orders;
    private final CommittedRecords committed;
    /** The input that a restore has made the application read a second time. */
    private List<ConsumerRecord<String, String>> repeated = List.of();

    OrdersJudge(FaultyCluster cluster, Orders orders) {
        this.orders = orders;
        this.committed = new CommittedRecords(cluster);
    }

    /** Returns the offset after the last committed record in each partition of a topic. */
    Map<TopicPartition, Long> endsOf(String topic) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        committed.of(topic).forEach(record -> ends.put(partitionOf(record), record.offset() + 1));
        return ends;
    }

    boolean hasCommitted(Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> offsets = committed.offsetsOf(orders.id());
        return ends.entrySet().stream().allMatch(end -> offsets.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    /** Waits until the application has caught up, and checks everything. Each instance must have each store, if only as a standby. */
    void check(List<RestartedInstance> instances) {
        for (String topic : List.of(orders.input(), orders.repartition())) {
            Map<TopicPartition, Long> ends = endsOf(topic);
            within(CATCH_UP_LIMIT)
                    .untilAsserted(() -> assertThat(hasCommitted(ends))
                            .as("%s is committed by %s", topic, instances)
                            .isTrue());
        }
        List<ConsumerRecord<String, String>> input = committed.of(orders.input());
        Map<String, String> names = latest(committed.of(orders.names()));
        checkCopies(input, names);
        Map<String, String> rows = latest(input);
        Map<String, String> sums = sumsOf(input);
        assertSame("the output of the sums", latest(committed.of(orders.totals())), sums);
        checkChangelogOfRows(input);
        assertSame("the changelog of the sums", changelog(Orders.SUMS), sums);
        for (RestartedInstance instance : instances) {
            within(STORE_LIMIT)
                    .ignoreExceptionsInstanceOf(InvalidStateStoreException.class)
                    .untilAsserted(() -> {
                        StreamsApp app =
                                instance.running().orElseThrow(() -> new AssertionError(instance + " does not run"));
                        assertSame("the store of the rows", contentOf(app, Orders.ROWS), rows);
                        assertSame("the store of the sums", contentOf(app, Orders.SUMS), sums);
                        assertSame("the global store", contentOf(app, Orders.NAMES), names);
                    });
        }
    }

    private void checkChangelogOfRows(List<ConsumerRecord<String, String>> read) {
        if (!orders.hasSourceTable()) {
            assertSame("the changelog of the rows", changelog(Orders.ROWS), latest(read));
        }
    }

    private void checkCopies(List<ConsumerRecord<String, String>> input, Map<String, String> names) {
        List<ConsumerRecord<String, String>> copies = committed.of(orders.copies());
        for (int partition = 0; partition < Orders.PARTITIONS; partition++) {
            List<String> expected = new ArrayList<>();
            for (ConsumerRecord<String, String> order : Iterables.concat(input, repeated)) {
                if (order.partition() == partition) {
                    expected.add(order.key() + "=" + order.value() + " " + names.get(order.key()));
                }
            }
            List<String> actual = new ArrayList<>();
            for (ConsumerRecord<String, String> copy : copies) {
                if (copy.partition() == partition) {
                    actual.add(copy.key() + "=" + copy.value());
                }
            }
            assertSame("the copies in partition " + partition, byIndex(actual), byIndex(expected));
        }
    }

    private static Map<Integer, String> byIndex(List<String> list) {
        Map<Integer, String> indexed = new HashMap<>();
        list.forEach(element -> indexed.put(indexed.size(), element));
        return indexed;
    }

    /** Checks that a restore has left exactly the state of the input before its offsets, and expects the other input to be copied again. */
    void checkRestored() {
        Map<TopicPartition, Long> offsets =
                committed.stableOffsetsOf(orders.id(), List.of(orders.input(), orders.repartition()));
        List<ConsumerRecord<String, String>> input = committed.of(orders.input());
        List<ConsumerRecord<String, String>> read =
                input.stream().filter(order -> isBefore(order, offsets)).toList();
        checkChangelogOfRows(read);
        Map<String, String> sums = changelog(Orders.SUMS);
        committed.of(orders.repartition()).stream()
                .filter(record -> !isBefore(record, offsets))
                .forEach(unread -> sums.merge(unread.key(), unread.value(), Orders::add));
        assertSame("the restored sums, with the unread records of the repartition topic", sums, sumsOf(read));
        repeated = input.stream().filter(order -> !isBefore(order, offsets)).toList();
    }

    private static boolean isBefore(ConsumerRecord<?, ?> record, Map<TopicPartition, Long> offsets) {
        return record.offset() < offsets.getOrDefault(partitionOf(record), 0L);
    }

    private static TopicPartition partitionOf(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private Map<String, String> changelog(String store) {
        return latest(committed.of(orders.changelog(store)));
    }

    private static Map<String, String> latest(List<ConsumerRecord<String, String>> records) {
        Map<String, String> rows = new HashMap<>();
        records.forEach(record -> rows.compute(record.key(), (key, old) -> record.value()));
        return rows;
    }

    private static Map<String, String> sumsOf(List<ConsumerRecord<String, String>> input) {
        Map<String, String> sums = new HashMap<>();
        input.forEach(order -> sums.merge(Orders.groupOf(order.key()), order.value(), Orders::add));
        return sums;
    }

    private static Map<String, String> contentOf(StreamsApp app, String store) {
        Map<String, String> rows = new HashMap<>();
        var query = StoreQueryParameters.fromNameAndType(store, QueryableStoreTypes.<String, String>keyValueStore());
        try (var all = app.store(query.enableStaleStores()).all()) {
            all.forEachRemaining(row -> rows.put(row.key, row.value));
        }
        return rows;
    }

    private static <K> void assertSame(String subject, Map<K, String> actual, Map<K, String> expected) {
        MapDifference<K, String> difference = Maps.difference(actual, expected);
        if (!difference.areEqual()) {
            throw new AssertionError(subject + ": " + actual.size() + " entries for " + expected.size()
                    + "; missing " + some(difference.entriesOnlyOnRight())
                    + ", surplus " + some(difference.entriesOnlyOnLeft())
                    + ", wrong (found, expected) " + some(difference.entriesDiffering()));
        }
    }

    private static String some(Map<?, ?> rows) {
        return rows.size() + " " + Iterables.limit(rows.entrySet(), SHOWN_ROWS);
    }

    private static ConditionFactory within(Duration limit) {
        return await().dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .atMost(limit);
    }
}
