package io.streamwright.benchmarks.dsl;

import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.Rows;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Emits the row of each input key. For an empty key, it emits the checksum of all rows of its partition. */
final class RowLookups extends ContextualProcessor<byte[], byte[], byte[], byte[]> {
    static void addTo(StreamsBuilder builder, Trial trial) {
        Serde<byte[]> bytes = Serdes.ByteArray();
        builder.addStateStore(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(Rows.STORE), bytes, bytes));
        builder.stream(trial.inputTopic(), Consumed.with(bytes, bytes))
                .process(RowLookups::new, Rows.STORE)
                .to(trial.outputTopic(), Produced.with(bytes, bytes));
    }

    @Override
    public void process(Record<byte[], byte[]> request) {
        KeyValueStore<byte[], byte[]> rows = context().getStateStore(Rows.STORE);
        byte[] row = request.key().length == 0 ? checksum(rows) : rows.get(request.key());
        context().forward(request.withValue(row == null ? new byte[0] : row));
    }

    private static byte[] checksum(KeyValueStore<byte[], byte[]> rows) {
        long sum = 0;
        try (KeyValueIterator<byte[], byte[]> all = rows.all()) {
            while (all.hasNext()) {
                KeyValue<byte[], byte[]> row = all.next();
                sum += Rows.checksum(row.key, row.value);
            }
        }
        return Longs.toByteArray(sum);
    }
}
