package io.streamwright.testing.oracle;

import static com.google.common.base.Preconditions.checkArgument;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.Stores;
import io.streamwright.testing.TestRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Sums of payments beside a generated topology, which a {@link Lifetime} can edit and replay into. One is directly on the input,
 * one behind a repartition, and one behind a topic that the application writes and reads.
 */
final class Accounts {
    static final String INPUT = "payments";
    static final String MID = "mid";
    static final String EDITED = "direct";
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(number -> "k" + number).toList();

    private final List<String> stores = new ArrayList<>();
    private final Map<String, Long> paid = new TreeMap<>();
    private boolean isFixed;

    Accounts(Draft draft, Properties settings) {
        KStream<String, Long> payments = failing(draft.builder().stream(INPUT), 1);
        sum(
                draft,
                payments,
                draft.dice().oneIn(4) ? Stores.persistentKeyValueStore(EDITED) : Stores.inMemoryKeyValueStore(EDITED));
        sum(
                draft,
                failing(payments.repartition(Repartitioned.as("by-key")), 2),
                Stores.inMemoryKeyValueStore("behind-repartition"));
        if (draft.dice().oneIn(2)) {
            payments.to(MID);
            sum(draft, failing(draft.builder().stream(MID), 3), Stores.inMemoryKeyValueStore("looped"));
        }
        Catalog.addTo(draft.builder(), () -> isFixed, draft::write);
        settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, FailingRecords.TOPIC);
        settings.put(
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class);
    }

    private KStream<String, Long> failing(KStream<String, Long> payments, long amount) {
        return payments.peek((key, value) -> checkArgument(isFixed || value != amount, "a planted failure"));
    }

    private void sum(Draft draft, KStream<String, Long> payments, KeyValueBytesStoreSupplier store) {
        stores.add(store.name());
        draft.write(
                store.name(),
                payments.groupByKey().reduce(Long::sum, Materialized.as(store)).toStream());
    }

    Map<String, Long> paid() {
        return paid;
    }

    void setFixed(boolean fixed) {
        isFixed = fixed;
    }

    /** Returns a payment for each key. Amounts from 1 to 3 fail until they are fixed. */
    List<ProducerRecord<String, Long>> pay(LongSupplier amounts) {
        List<ProducerRecord<String, Long>> records = KEYS.stream()
                .map(key -> new ProducerRecord<>(INPUT, null, 1_000L, key, amounts.getAsLong()))
                .toList();
        records.forEach(record -> paid.merge(record.key(), record.value(), Long::sum));
        return records;
    }

    /** Checks the latest sums, given the amounts that edits have added by key. */
    void check(List<TestRecord<String, Long>> output, Map<String, Long> edits) {
        for (String store : stores) {
            Map<String, Long> latest = new TreeMap<>();
            RandomTopology.eventsOf(store, output).forEach(event -> latest.put(event.key(), event.value()));
            assertThat(latest)
                    .as(store)
                    .isEqualTo(Maps.transformEntries(
                            paid, (key, sum) -> sum + (store.equals(EDITED) ? edits.getOrDefault(key, 0L) : 0)));
        }
    }
}
